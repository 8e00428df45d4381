/**
 * Shows an error in place of a view that can't be rendered, because of a bug or of an answer from
 * another version. Without it, the whole page would go blank.
 */
import { Component, type ComponentChildren } from "preact";
import { Failed } from "../controls/states.tsx";

interface BoundaryState {
  readonly error: unknown;
}

export class Boundary extends Component<{ readonly children: ComponentChildren }, BoundaryState> {
  override state: BoundaryState = { error: undefined };

  override componentDidCatch(error: unknown): void {
    reportError(error);
    this.setState({ error });
  }

  override render(): ComponentChildren {
    const { error } = this.state;
    if (error === undefined) return this.props.children;
    return (
      <Failed
        error={error}
        note="This view can't be shown."
        onRetry={() => this.setState({ error: undefined })}
      />
    );
  }
}
