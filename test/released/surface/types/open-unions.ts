/**
 * Unions that a later version may extend, such as error codes. Code that gets such a value must
 * expect new members. So a release's declarations use the current union under its name, and the
 * release's own union under another name. The comparison only checks that each old member still
 * exists.
 */
const OPEN_UNIONS = [
  "Aggregate",
  "ChunkReply",
  "Command",
  "DefaultsVersion",
  "EffectVerdict",
  "ErrorCode",
  "IdKind",
  "InboxMessage",
  "Message",
  "ParsedSubject",
  "ProposeReply",
  "ReadReply",
  "RouteReason",
  "TaskEventName",
  "TaskStatus",
  "TranscriptEventType",
  "WhenBusy",
] as const;

/** The package that exports them all. */
const HOME = "@triad/protocol";

/**
 * Schemas, and the types that are generated from them, spell out the members of these unions. They
 * are known by their first members.
 */
const SPELT_OUT = [
  [
    "DefaultsVersion",
    /(?<=readonly defaults\?: )"0\.6"[^;]*/g,
    /z\.ZodEnum<\{\s*0\.6: "0\.6";[^}]*\}>/g,
  ],
  [
    "TranscriptEventType",
    /(?<=readonly type: )"observed" \| "opened"[^;]*/g,
    /z\.ZodEnum<\{\s*ended: "ended";\s*observed: [^}]*\}>/g,
  ],
  [
    "WhenBusy",
    // The option of `runChat` has only the first two members, and is not this union.
    /(?<=readonly whenBusy\?: )"queue" \| "interrupt" \| "[^;]*/g,
    /z\.ZodEnum<\{\s*interrupt: "interrupt";\s*queue: [^}]*\}>/g,
  ],
] as const;

export function openUnions(given: string): string {
  const text = SPELT_OUT.reduce(
    (sofar, [name, type, schema]) =>
      sofar
        .replace(type, `import("${HOME}").${name}`)
        .replace(schema, `z.ZodEnum<{ [M in import("${HOME}").${name}]: M }>`),
    openDefaultsList(given),
  );
  return text.replaceAll(
    /^export type (\w+) = ([\s\S]*?);\n(?=[a-z]|$)/gm,
    (whole, name: string, members: string) =>
      isOpen(name)
        ? `export type ${name} = import("${HOME}").${name};\nexport type Released${name} = ${members};\n`
        : whole,
  );
}

/**
 * Each release appends a value to the list of `defaults`. The earlier ones keep their places. From
 * 0.7.0 on, the list's own type is open.
 */
function openDefaultsList(text: string): string {
  return text.replace(
    /(?<=DEFAULTS_VERSIONS: readonly \[)[^[\]]+(?=\])/,
    (released) => `${released}, ...import("${HOME}").DefaultsVersion[]`,
  );
}

const isOpen = (name: string): boolean => (OPEN_UNIONS as readonly string[]).includes(name);

/** Each open union of a release, with the current one. */
export function unionPairs(
  modules: ReadonlyMap<string, string>,
): readonly { readonly name: string; readonly was: string; readonly is: string }[] {
  return OPEN_UNIONS.flatMap((name) => {
    const module = [...modules].find(([, text]) =>
      text.includes(`export type Released${name} =`),
    )?.[0];
    return module === undefined
      ? []
      : [{ name, was: `import("${module}").Released${name}`, is: `import("${HOME}").${name}` }];
  });
}
