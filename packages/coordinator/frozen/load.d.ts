/** By feature level: a function that loads its rules. src/rules/released/rules.ts types them. */
export declare const LOADERS: readonly (() => unknown)[];
