/** What the team and the simulated world send to each other. */
import type { Job, ModelFault, Story } from "../script/story.ts";

/** So many that Triad's estimates for broken calls vanish beside them. They cost one dollar. */
export const TOKENS_PER_RESPONSE = 100_000;

/** The guardrail refuses a message with this marker. */
export const FORBIDDEN = "forbidden-words";

/** The description of this tool is a `Sender`. It tells the model whose request it has. */
export const SENDER_TOOL = "sender";

export interface Sender {
  readonly space: string;
  readonly task: string;
  readonly step: number;
  readonly agent: string;
  readonly version: number;
  readonly user: string | undefined;
  readonly input: string;
}

export interface Setup extends Pick<Story, "tools" | "place"> {
  readonly jobs: readonly Job[];
  readonly mcpUrl: string | undefined;
  readonly hasLargeValues: boolean;
}

export interface PaymentOrder {
  /** The id that the model or the job's code gave the call. */
  readonly call: string;
  readonly tool: string;
  /** Who runs the call. After a chat agent's approval, that is not the task that asked. */
  readonly sender: Sender;
  readonly key: string;
  readonly sentAtMs: number;
  /** What the tool takes as approved: its price, or its edited arguments. */
  readonly terms?: string | undefined;
}

/** Code that does a job asks the bank before each round, and meets the faults of a model there. */
export interface Inquiry {
  readonly sender: Sender;
  readonly mark: string;
  readonly fault?: ModelFault | undefined;
  /** The tools that the code calls next. */
  readonly tools: readonly string[];
  /** The receipts that the code has got so far. */
  readonly receipts: readonly string[];
}

/** What a chat agent sends at the end of each answer. */
export interface Bill {
  readonly task: string;
  readonly key: string;
}

export interface UndoOrder {
  readonly result: string;
  readonly key: string;
}

/** Blanks make a value large, but take hardly any of a model's context. */
const createPadding = (length: number): string => ` <${" ".repeat(length)}>`;

/** Each is above the size from which such a value is stored as a body. */
export const PADDING: Readonly<Record<"message" | "data" | "question", string>> = {
  message: createPadding(132_000),
  data: createPadding(72_000),
  question: createPadding(9_000),
};

/** A tool adds this to its result if it has not got a whole value. */
export const CUT_VALUE = "value-was-cut";

/** The arguments with which the staff approves a tool with `isEdited`. */
export const EDITED_ORDER = "edited";

/** A tool with `isPrivate` sets this fact to its result. */
export const USER_FACT = "user:last";
/** With `setsFacts`, it also appends its receipt to this fact. */
export const USER_LIST = "user:receipts";

/** The agent that gets the messages of a story with this place. */
export const AGENTS = {
  generate: "scribe",
  chatTool: "looper",
  step: "coder",
  wrapped: "coder",
  instructed: "foreman",
  chat: "looper",
} as const;

/** The agent that a model starts in the background. */
export const RESEARCHER = "researcher";

/** Each message and each input of a called agent begins with one of these words. */
export const isReport = (input: string): boolean => !/^(?:\[|Please |Do |yes|no)/.test(input);

/** The job of the report with this input, if it has one. */
export const findReportJob = (jobs: readonly Job[], input: string): Job | undefined =>
  jobs.find(({ id, onReport }) => onReport && input.includes(`input "Do ${id}`))?.onReport;

/** Ends the name of a job's second agent. The simulated model plays both alike. */
export const SPARE = "-spare";
export const findJob = (agent: string): string => agent.replace(SPARE, "");
