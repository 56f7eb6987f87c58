/** A mutable view of an object, for the code that keeps its fields up to date. On hot paths this replaces getters: V8 stores an object
 *  literal with a getter as a hash table, and looks up every member, methods too, on each use. */
export type Writable<T> = { -readonly [Key in keyof T]: T[Key] };
