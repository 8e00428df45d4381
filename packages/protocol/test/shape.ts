/**
 * Describes a decoded value as a set of lines such as `heartbeat.fences.[] number`. Learned from
 * many valid messages, it shows, without the schemas, whether a decoded frame has only fields and
 * types that its kind of message can have.
 */

/** Objects with arbitrary names. */
const TABLES = new Set(["requires", "facts", "userFacts", "capabilities", "prototypes", "headers"]);
/** Their field `type` is no discriminant. */
const WITH_OWN_TYPE = /\.(?:events\.\[\]|files\.\[\]|file)$/;
/** Fields that hold any JSON. */
const JSON_FIELDS = new Set(["details", "value"]);

function typeOf(value: unknown): string {
  if (value === null) return "null";
  if (value instanceof Uint8Array) return "bytes";
  return Array.isArray(value) ? "list" : typeof value;
}

/** Adds the lines of `value` to `into`. `path` is its position. */
export function shapeOf(value: unknown, path: string, into: Set<string>): void {
  const type = typeOf(value);
  into.add(`${path} ${type}`);
  if (type === "list") for (const item of value as unknown[]) shapeOf(item, `${path}.[]`, into);
  if (type !== "object") return;
  const discriminant =
    (value as { kind?: unknown; type?: unknown }).kind ?? (value as { type?: unknown }).type;
  const here =
    typeof discriminant === "string" && !WITH_OWN_TYPE.test(path)
      ? `${path}:${discriminant}`
      : path;
  for (const [name, field] of Object.entries(value as object)) fieldShape(name, field, here, into);
}

function fieldShape(name: string, field: unknown, path: string, into: Set<string>): void {
  if (JSON_FIELDS.has(name)) {
    into.add(`${path}.${name} JSON`);
    return;
  }
  if (!TABLES.has(name) || typeOf(field) !== "object") {
    shapeOf(field, `${path}.${name}`, into);
    return;
  }
  into.add(`${path}.${name} table`);
  for (const entry of Object.values(field as object)) {
    // Facts hold any JSON, so their values are not described.
    if (name === "facts" && !path.includes(":dispatch.items.[]")) continue;
    if (name === "facts" && path.includes(".events.[]")) continue;
    shapeOf(entry, `${path}.${name}.*`, into);
  }
}

/**
 * Whether all objects have the plain prototype, and no value is of a type that frames can't carry.
 */
export function isPlain(value: unknown): boolean {
  switch (typeOf(value)) {
    case "object":
      return (
        Object.getPrototypeOf(value) === Object.prototype &&
        Object.values(value as object).every(isPlain)
      );
    case "list":
      return (value as unknown[]).every(isPlain);
    case "undefined":
    case "function":
    case "symbol":
      return false;
    default:
      return true;
  }
}
