/**
 * Large packages that most teams don't need. Triad does not depend on them, and finds them in the
 * user's project. They are not peer dependencies, because npm would then refuse a project that uses
 * another version itself.
 */

/** The versions that Triad is tested with. */
export const OPTIONAL_VERSIONS = {
  "@aws-sdk/client-s3": "3.1194.0",
  "@opentelemetry/api": "1.10.0",
  "@opentelemetry/exporter-trace-otlp-proto": "0.302.0",
  "@opentelemetry/resources": "3.1.2",
  "@opentelemetry/sdk-trace": "3.1.2",
  "dingbat-to-unicode": "1.0.2",
  "heic-decode": "2.1.0",
  "just-bash": "3.6.0",
  numfmt: "4.1.5",
  saxen: "11.2.0",
  sharp: "0.35.6",
  unpdf: "3.1.0",
  yauzl: "3.4.0",
} as const;
export type OptionalPackage = keyof typeof OPTIONAL_VERSIONS;
type Packages = readonly OptionalPackage[];

export const S3_PACKAGES: Packages = ["@aws-sdk/client-s3"];
export const TRACE_PACKAGES: Packages = [
  "@opentelemetry/api",
  "@opentelemetry/exporter-trace-otlp-proto",
  "@opentelemetry/resources",
  "@opentelemetry/sdk-trace",
];
/** For PDF and Office files. */
export const DOCUMENT_PACKAGES: Packages = [
  "dingbat-to-unicode",
  "numfmt",
  "saxen",
  "unpdf",
  "yauzl",
];

/** The command accepts every compatible version, such as `just-bash@3` or `sharp@0.35`. */
export function formatInstallCommand(names: Packages): string {
  const ranges = names.map(
    (name) => `${name}@${/^(?:0\.)?\d+/.exec(OPTIONAL_VERSIONS[name])?.[0]}`,
  );
  return `npm install ${ranges.join(" ")}`;
}
