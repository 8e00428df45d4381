/**
 * Shows an agent's answer as Markdown. The page makes the elements itself from the parser's tokens.
 * So HTML stays text, a picture is only a link, and a link leads only to a web page or a mail
 * address.
 */
import { Lexer, type MarkedToken, type Token, type Tokens } from "marked";
import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import { LongText } from "./long-text.tsx";

/** A longer text is shown as it is, because some texts take the parser long. */
const LENGTH_MAX = 20_000;

const renderTokens = (tokens: readonly Token[] = []): ComponentChildren =>
  tokens.map((token) => renderToken(token as MarkedToken));

export function Link({
  href,
  children,
}: {
  readonly href: string;
  readonly children: ComponentChildren;
}) {
  if (!/^(?:https?:\/\/|mailto:)/i.test(href)) return <>{children}</>;
  return (
    <a href={href} title={href} target="_blank" rel="noopener noreferrer">
      {children}
    </a>
  );
}

function Table({ of: { header, rows } }: { readonly of: Tokens.Table }) {
  return (
    <table>
      <thead>
        <tr>
          {header.map(({ tokens }, i) => (
            <th key={i}>{renderTokens(tokens)}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((cells, n) => (
          <tr key={n}>
            {cells.map(({ tokens }, i) => (
              <td key={i}>{renderTokens(tokens)}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function renderToken(token: MarkedToken): ComponentChildren {
  switch (token.type) {
    case "paragraph":
      return <p>{renderTokens(token.tokens)}</p>;
    // Not a real heading, because people navigate by the dashboard's own headings.
    case "heading":
      return <p class="markdown-heading">{renderTokens(token.tokens)}</p>;
    case "blockquote":
      return <blockquote>{renderTokens(token.tokens)}</blockquote>;
    case "list":
      return token.ordered ? (
        <ol start={token.start || 1}>{renderTokens(token.items)}</ol>
      ) : (
        <ul>{renderTokens(token.items)}</ul>
      );
    case "list_item":
      return <li>{renderTokens(token.tokens)}</li>;
    case "table":
      return <Table of={token} />;
    case "code":
      return (
        <pre>
          <code>{token.text}</code>
        </pre>
      );
    case "codespan":
      return <code>{token.text}</code>;
    case "strong":
    case "em":
    case "del":
      return <token.type>{renderTokens(token.tokens)}</token.type>;
    case "link":
      return <Link href={token.href}>{renderTokens(token.tokens)}</Link>;
    case "image":
      return <Link href={token.href}>[picture: {token.text || token.href}]</Link>;
    case "text":
      return token.tokens === undefined ? token.text : renderTokens(token.tokens);
    case "escape":
      return token.text;
    case "br":
      return <br />;
    case "hr":
      return <hr />;
    case "space":
    case "def":
      return null;
    default:
      return token.raw;
  }
}

/** Undefined for a text that begins like JSON, is too long, or is nested too deeply. */
function tokenize(text: string): readonly Token[] | undefined {
  if (text.length > LENGTH_MAX || /^\s*(?:\{\s*"|\[\s*["{[\d])/.test(text)) return undefined;
  try {
    return Lexer.lex(text, { gfm: true, breaks: true });
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

export function Markdown({ text, label }: { readonly text: string; readonly label: string }) {
  const tokens = useMemo(() => tokenize(text), [text]);
  if (tokens === undefined) return <LongText text={text} label={label} />;
  return (
    <figure class="text markdown" aria-label={label} dir="auto">
      {renderTokens(tokens)}
    </figure>
  );
}
