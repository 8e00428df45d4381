/** The user's chats. */
import {
  ThreadListItemPrimitive,
  ThreadListPrimitive,
  useAui,
  useAuiState,
} from "@assistant-ui/react";
import { Archive, ArchiveRestore, LampDesk, LogOut, Pencil, Plus, Trash2, X } from "lucide-react";
import { type ReactNode, useState } from "react";

interface Leaves {
  /** On a narrow screen, the list covers the chat. */
  readonly onLeave: () => void;
}

export function Sidebar({ user, onLeave }: Leaves & { readonly user: string }): ReactNode {
  const archived = useAuiState((state) => state.threads.archivedThreadIds.length);
  const isEmpty = useAuiState(
    (state) => !state.threads.isLoading && state.threads.threadIds.length === 0,
  );
  return (
    <nav aria-label="Chats">
      <div className="brand">
        <LampDesk className="logo" /> Lumen
        <button type="button" className="icon narrow" aria-label="Hide the chats" onClick={onLeave}>
          <X />
        </button>
      </div>
      <ThreadListPrimitive.Root className="chats">
        <ThreadListPrimitive.New className="new" onClick={onLeave}>
          <Plus /> New chat
        </ThreadListPrimitive.New>
        {isEmpty && archived === 0 && <p className="quiet">No chats yet.</p>}
        <ThreadListPrimitive.Items>{() => <Item onLeave={onLeave} />}</ThreadListPrimitive.Items>
        {archived > 0 && (
          <details>
            <summary>Archived</summary>
            <ThreadListPrimitive.Items archived>
              {() => <Item onLeave={onLeave} />}
            </ThreadListPrimitive.Items>
          </details>
        )}
        <ThreadListPrimitive.LoadMore className="more">Show more</ThreadListPrimitive.LoadMore>
      </ThreadListPrimitive.Root>
      <form method="post" action="/sign-in" className="account">
        <span className="avatar" aria-hidden="true">
          {[...user][0]}
        </span>
        <span className="name">{user}</span>
        <button type="submit" className="icon" aria-label="Sign out" title="Sign out">
          <LogOut />
        </button>
      </form>
    </nav>
  );
}

function Item({ onLeave }: Leaves): ReactNode {
  const aui = useAui();
  const title = useAuiState((state) => state.threadListItem.title) ?? "New chat";
  const isArchived = useAuiState((state) => state.threadListItem.status === "archived");
  const [isRenaming, setRenaming] = useState(false);
  const rename = (text: string): void => {
    setRenaming(false);
    if (text.trim() !== "" && text !== title) aui.threadListItem.rename(text.trim());
  };
  if (isRenaming)
    return (
      <input
        aria-label="Title"
        defaultValue={title}
        maxLength={200}
        // biome-ignore lint/a11y/noAutofocus: the person has just asked to rename the chat
        autoFocus
        onBlur={({ currentTarget }) => rename(currentTarget.value)}
        onKeyDown={({ key, currentTarget }) => {
          if (key === "Escape") currentTarget.value = title;
          if (key === "Enter" || key === "Escape") currentTarget.blur();
        }}
      />
    );
  const Move = isArchived ? ThreadListItemPrimitive.Unarchive : ThreadListItemPrimitive.Archive;
  const move = isArchived ? "Restore" : "Archive";
  return (
    <ThreadListItemPrimitive.Root className="chat">
      <ThreadListItemPrimitive.Trigger className="title" onClick={onLeave}>
        {title}
      </ThreadListItemPrimitive.Trigger>
      <button
        type="button"
        className="icon"
        aria-label="Rename"
        title="Rename"
        onClick={() => setRenaming(true)}
      >
        <Pencil />
      </button>
      <Move className="icon" aria-label={move} title={move}>
        {isArchived ? <ArchiveRestore /> : <Archive />}
      </Move>
      <ThreadListItemPrimitive.Delete
        className="icon"
        aria-label="Delete"
        title="Delete"
        onClick={(event) => confirm(`Delete "${title}" with its files?`) || event.preventDefault()}
      >
        <Trash2 />
      </ThreadListItemPrimitive.Delete>
    </ThreadListItemPrimitive.Root>
  );
}
