/** The channels in an endpoint's form. */
import { MAX_CHANNELS } from "../../../../../lib/events/channels.ts";
import { described, Field } from "../../../ui.tsx";

export function ChannelsField({ text, error }: { text: string; error: string | undefined }) {
  return (
    <details class="group" open={text !== ""}>
      <summary>Filter by channel</summary>
      <div class="form">
        <Field
          id="channels"
          label="Channels"
          error={error}
          hint={`Up to ${MAX_CHANNELS} names, separated by commas. Only events with one of them are sent, so none without channels. Empty: all events.`}
        >
          <input
            id="channels"
            name="channels"
            value={text}
            spellcheck={false}
            autocapitalize="none"
            placeholder="project_7, project_8"
            {...described("channels", error)}
          />
        </Field>
      </div>
    </details>
  );
}
