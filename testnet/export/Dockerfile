# A validator, or a builder, as an image. From the project's folder: docker build -t sealstone -f testnet/export/Dockerfile .
FROM node:26-slim
WORKDIR /opt/sealstone
COPY package.json package-lock.json ./
# No package needs a script, and the project's own would look for sources that are not there yet.
RUN npm ci --omit=dev --ignore-scripts --no-audit --no-fund && npm cache clean --force
COPY . .
# The modules or optional packages that the chain needs, as in --build-arg PEERS='validity blobs'.
ARG PEERS=""
RUN if [ -n "$PEERS" ]; then node scripts/sealstone.ts install $PEERS && npm cache clean --force; fi
RUN mkdir /var/lib/sealstone && chown node /var/lib/sealstone
USER node
ENTRYPOINT ["testnet/export/container.sh"]
