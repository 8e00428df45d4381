/**
 * If your project has a copy of this class, put this line in its place. The package's class also
 * keeps a model's signed thoughts.
 */
export { TurnChatModel } from "triad/langgraph";
