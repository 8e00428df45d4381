/** The messages of the open chat, and the field for a new one. */
import {
  ActionBarPrimitive,
  AttachmentPrimitive,
  ComposerPrimitive,
  MessagePrimitive,
  ThreadPrimitive,
  useAuiState,
} from "@assistant-ui/react";
import {
  ArrowUp,
  ChevronLeft,
  ChevronRight,
  Copy,
  Hourglass,
  Paperclip,
  Pencil,
  RefreshCw,
  Square,
  X,
} from "lucide-react";
import { createContext, type ReactNode, use } from "react";
import { changeChat, type Opened, stopChat } from "./api.ts";
import { useFollowedChat } from "./followed-chat.ts";
import { FileLink, PARTS } from "./parts.tsx";

const SUGGESTIONS = [
  "Where is my lamp?",
  "I want a refund",
  "Research reading lamps",
  "What can you do?",
];
const Versions = createContext<Opened["versions"]>([]);

const useChatId = (): string => useAuiState((state) => state.threadListItem.remoteId) ?? "";

export function Thread({ user }: { readonly user: string }): ReactNode {
  const { versions, waitsForStaff, problem, showEarlier } = useFollowedChat();
  const isNew = useAuiState(
    (state) => state.thread.messages.length === 0 && state.threadListItem.remoteId === undefined,
  );
  return (
    <ThreadPrimitive.Root className="thread">
      <ThreadPrimitive.Viewport className="viewport">
        <div className="messages" role="log" aria-label="Messages">
          {isNew && <Welcome user={user} />}
          {showEarlier && (
            <button type="button" className="more" onClick={showEarlier}>
              Show earlier messages
            </button>
          )}
          <Versions value={versions}>
            <ThreadPrimitive.Messages
              components={{ UserMessage, AssistantMessage, EditComposer }}
            />
          </Versions>
          {waitsForStaff && (
            <p className="review" role="status">
              <Hourglass /> A reviewer is being asked. You can keep chatting.
            </p>
          )}
          {problem && <p role="alert">{problem}</p>}
        </div>
        <ThreadPrimitive.ViewportFooter className="footer">
          <Composer />
        </ThreadPrimitive.ViewportFooter>
      </ThreadPrimitive.Viewport>
    </ThreadPrimitive.Root>
  );
}

function Welcome({ user }: { readonly user: string }): ReactNode {
  return (
    <div className="welcome">
      <h2>Hello, {user}</h2>
      <p className="quiet">Ask about an order, or about a refund.</p>
      <div className="choices">
        {SUGGESTIONS.map((prompt) => (
          <ThreadPrimitive.Suggestion key={prompt} prompt={prompt} send>
            {prompt}
          </ThreadPrimitive.Suggestion>
        ))}
      </div>
    </div>
  );
}

function Composer(): ReactNode {
  const id = useChatId();
  const isRunning = useAuiState((state) => state.thread.isRunning);
  return (
    <ComposerPrimitive.Root className="composer">
      <ComposerPrimitive.Attachments components={{ Attachment: PendingFile }} />
      <div className="row">
        <ComposerPrimitive.AddAttachment
          className="icon"
          aria-label="Attach a file"
          title="Attach a file"
        >
          <Paperclip />
        </ComposerPrimitive.AddAttachment>
        <ComposerPrimitive.Input
          aria-label="Message"
          placeholder="Write a message"
          maxRows={8}
          cancelOnEscape={false}
          autoFocus
        />
        {isRunning ? (
          <button
            type="button"
            className="icon primary"
            aria-label="Stop"
            onClick={() => stopChat(id)}
          >
            <Square />
          </button>
        ) : (
          <ComposerPrimitive.Send className="icon primary" aria-label="Send">
            <ArrowUp />
          </ComposerPrimitive.Send>
        )}
      </div>
    </ComposerPrimitive.Root>
  );
}

function PendingFile(): ReactNode {
  return (
    <AttachmentPrimitive.Root className="chip">
      <AttachmentPrimitive.Name />
      <AttachmentPrimitive.Remove className="icon" aria-label="Remove the file">
        <X />
      </AttachmentPrimitive.Remove>
    </AttachmentPrimitive.Root>
  );
}

function SentFile(): ReactNode {
  const { name, contentType = "", content } = useAuiState((state) => state.attachment);
  const part = content?.[0];
  return (
    <FileLink
      name={name}
      type={contentType}
      url={part?.type === "image" ? part.image : part?.type === "file" ? part.data : ""}
    />
  );
}

function UserMessage(): ReactNode {
  return (
    <MessagePrimitive.Root className="message user">
      <MessagePrimitive.Attachments components={{ Attachment: SentFile }} />
      <div className="bubble">
        <MessagePrimitive.Parts />
      </div>
      <div className="actions">
        <ActionBarPrimitive.Root hideWhenRunning>
          <ActionBarPrimitive.Edit className="icon" aria-label="Edit" title="Edit">
            <Pencil />
          </ActionBarPrimitive.Edit>
        </ActionBarPrimitive.Root>
        <VersionPicker />
      </div>
    </MessagePrimitive.Root>
  );
}

/**
 * Triad knows the versions of a message, and which one the user has chosen. So another browser
 * shows the same.
 */
function VersionPicker(): ReactNode {
  const id = useChatId();
  const message = useAuiState((state) => state.message.id);
  const isRunning = useAuiState((state) => state.thread.isRunning);
  const { heads = [], shown = 0 } = use(Versions).find((one) => one.message === message) ?? {};
  const button = (label: string, head: string | undefined, icon: ReactNode): ReactNode => (
    <button
      type="button"
      className="icon"
      aria-label={label}
      disabled={!head}
      onClick={() => head && changeChat(id, { head })}
    >
      {icon}
    </button>
  );
  if (heads.length === 0 || isRunning) return null;
  return (
    <>
      {button("Previous version", heads[shown - 1], <ChevronLeft />)}
      <span>{`${shown + 1} / ${heads.length}`}</span>
      {button("Next version", heads[shown + 1], <ChevronRight />)}
    </>
  );
}

function EditComposer(): ReactNode {
  return (
    <ComposerPrimitive.Root className="composer editing">
      <ComposerPrimitive.Input aria-label="Edited message" autoFocus />
      <div className="choices">
        <ComposerPrimitive.Cancel>Cancel</ComposerPrimitive.Cancel>
        <ComposerPrimitive.Send className="primary">Update</ComposerPrimitive.Send>
      </div>
    </ComposerPrimitive.Root>
  );
}

function AssistantMessage(): ReactNode {
  // The result of a research follows no message of the user, so there is none to send again.
  const canRegenerate = useAuiState(
    ({ thread, message }) => thread.messages[message.index - 1]?.role === "user",
  );
  return (
    <MessagePrimitive.Root className="message assistant">
      <MessagePrimitive.Parts components={PARTS} />
      <div className="actions">
        <ActionBarPrimitive.Root hideWhenRunning>
          <ActionBarPrimitive.Copy className="icon" aria-label="Copy" title="Copy">
            <Copy />
          </ActionBarPrimitive.Copy>
          {canRegenerate && (
            <ActionBarPrimitive.Reload className="icon" aria-label="Regenerate" title="Regenerate">
              <RefreshCw />
            </ActionBarPrimitive.Reload>
          )}
        </ActionBarPrimitive.Root>
      </div>
    </MessagePrimitive.Root>
  );
}
