/** The type of `import.meta.glob`, which Vite replaces with imports of the matching files. */

declare global {
  interface ImportMeta {
    glob<Export>(
      patterns: string | readonly string[],
      options: { readonly eager: true; readonly import?: string },
    ): Readonly<Record<string, Export>>;
  }
}

export {};
