/** An object as its maker sees it, who keeps its fields up to date for others to read. Where every step reads it, this takes the place of getters:
 *  V8 keeps an object literal with a getter as a hash table, and looks up each of its members, methods too, at each use. */
export type Writable<T> = { -readonly [Key in keyof T]: T[Key] };
