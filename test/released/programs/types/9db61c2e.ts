/** Uses of the types that compiled with 9db61c2e, and that a comparison of declarations can't check. Only the compiler reads this file. Never change a line. */
import type { ConversationGiven, runStep, StepGiven, testConversation } from "triad/testing";

export const ofStep = (given: Parameters<typeof runStep>[2]): StepGiven => given;
export const ofChat = (given: Parameters<typeof testConversation>[1]): ConversationGiven | undefined => given;
