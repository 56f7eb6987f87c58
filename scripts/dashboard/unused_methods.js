/** Removes the methods of a library's classes that nothing names. A bundler never removes a method by itself. */

/** The runtime calls these. */
const IMPLICIT = ["constructor", "toString", "valueOf", "toJSON", "handleEvent", "next", "then"];

/** `program` is the syntax tree of `code`. A method stays if its name is a word of `callers`, or is a property or a string in code that
 *  stays. So the library must not compute the names of methods. */
export function withoutUnnamedMethods({ code, program, callers }) {
  const named = new Set([...IMPLICIT, ...callers.match(/[\w$]+/g)]);
  const unused = new Set();
  function visit(node) {
    if (typeof node !== "object" || node === null) return;
    if (node.type === "MethodDefinition" && !node.computed && node.key.type === "Identifier") return void unused.add(node);
    if (node.type === "MemberExpression" && !node.computed) named.add(node.property.name);
    if (node.type === "ObjectPattern") for (const { key } of node.properties) named.add(key?.name);
    if (node.type === "Literal") named.add(node.value);
    for (const child of Object.values(node)) visit(child);
  }
  visit(program);
  for (;;) {
    const reached = [...unused].filter(({ key }) => named.has(key.name));
    if (reached.length === 0) break;
    for (const method of reached) {
      unused.delete(method);
      visit(method.value);
    }
  }
  const lastFirst = [...unused].sort((left, right) => right.start - left.start);
  return lastFirst.reduce((rest, { start, end }) => rest.slice(0, start) + rest.slice(end), code);
}

/** Empties every method of the classes that contain `marks`. Throws unless each mark is in exactly one class. */
export function withEmptyClasses({ code, program, marks }) {
  const classes = program.body.filter(({ type }) => type === "ClassDeclaration");
  const bodies = marks.flatMap((mark) => {
    const marked = classes.filter(({ start, end }) => code.slice(start, end).includes(mark));
    if (marked.length !== 1) throw new Error(`${marked.length} classes contain ${mark}`);
    return marked[0].body.body.map(({ value }) => value.body);
  });
  const lastFirst = bodies.sort((left, right) => right.start - left.start);
  return lastFirst.reduce((rest, { start, end }) => `${rest.slice(0, start)}{}${rest.slice(end)}`, code);
}
