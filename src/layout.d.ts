/** AssemblyScript's built-in type, for the files that both compilers read: engine/layout and load/engine/layout.ts. */
declare type u32 = number;
declare type i32 = number;
