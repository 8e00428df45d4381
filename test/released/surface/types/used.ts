/**
 * Users also read the types that they pass in, by name or with `Parameters<…>`, and call their
 * functions. And the compiler takes a function's last overload if it is passed on, as in
 * `list.map(turn.read)`. Assignability shows none of this.
 */

export type Plain =
  | string
  | number
  | boolean
  | bigint
  | symbol
  | null
  | undefined
  | Uint8Array
  | AbortSignal
  | Date
  | RegExp;

type AnyFunction = (...parameters: never) => unknown;
type List = readonly unknown[];
/** Types of other packages are the same on both sides. */
type Foreign =
  | ArrayBufferView
  | { readonly _zod: unknown }
  | { readonly specificationVersion: unknown };

/**
 * The places at which a field that every value had may be missing now, or a function no longer
 * takes the old arguments.
 */
export type Unusable<
  Was,
  Is,
  Place extends string = "",
  Depth extends readonly 0[] = [],
> = Depth["length"] extends 5
  ? never
  : unknown extends Was
    ? never
    : unknown extends Is
      ? never
      :
          | InFields<FieldsOf<Was>, FieldsOf<Is>, Place, [...Depth, 0]>
          | InItems<Extract<Was, List>, Extract<Is, List>, Place, [...Depth, 0]>
          | InFunction<Extract<Was, AnyFunction>, Extract<Is, AnyFunction>, Place, [...Depth, 0]>;

type FieldsOf<T> = Exclude<
  Awaited<T>,
  Plain | AnyFunction | List | Foreign | ReadonlyMap<unknown, unknown>
>;

/** A union has only the keys that all its members have. */
type InFields<Was, Is, Place extends string, Depth extends readonly 0[], Name = keyof Was> = [
  Was,
] extends [never]
  ? never
  : Name extends keyof Was & string
    ? Name extends keyof Is
      ? [IsOptional<Was[Name]>, IsOptional<Is[Name]>] extends [false, true]
        ? `${Place}${Name} may be missing`
        : Unusable<Was[Name], Is[Name], `${Place}${Name}.`, Depth>
      : undefined extends Was[Name]
        ? never
        : `${Place}${Name} may be missing`
    : never;

type IsOptional<T> = unknown extends T ? "unknown" : undefined extends T ? true : false;

type InItems<
  Was extends List,
  Is extends List,
  Place extends string,
  Depth extends readonly 0[],
> = [Was] extends [never] ? never : Unusable<Was[number], Is[number], `${Place}item.`, Depth>;

/** If there are several kinds of functions, one of them must fit. */
type InFunction<Was, Is, Place extends string, Depth extends readonly 0[]> = Was extends (
  ...parameters: infer Old
) => infer Result
  ? true extends IsCallable<Is, Was, Old>
    ? true extends EndsAlike<Is, Old>
      ?
          | InParameters<Old, ParametersOf<Is>, Place, Depth>
          | Unusable<Result, ResultOf<Is>, `${Place}result.`, Depth>
      : `${Place}() has another last overload`
    : `${Place}() needs other arguments`
  : never;

type ParametersOf<T> = T extends (...parameters: infer Found) => unknown ? Found : never;
type ResultOf<T> = T extends (...parameters: never) => infer Result ? Result : never;

type InParameters<
  Was extends List,
  Is,
  Place extends string,
  Depth extends readonly 0[],
  N = keyof Was & `${number}`,
> = N extends keyof Was & keyof Is & string
  ? Unusable<Was[N], Is[N], `${Place}parameters.${N}.`, Depth>
  : never;

type IsCallable<Is, Was, Old extends unknown[]> = Is extends Was | ((...parameters: Old) => unknown)
  ? true
  : false;

/** A function without overloads gives its only signature for both of the last two. */
type EndsAlike<Is, Old extends unknown[]> = Is extends {
  (...parameters: infer Before): unknown;
  (...parameters: infer Last): unknown;
}
  ? [Before, Last] extends [Last, Before]
    ? true
    : ((...parameters: Last) => void) extends (...parameters: Old) => void
      ? true
      : false
  : false;
