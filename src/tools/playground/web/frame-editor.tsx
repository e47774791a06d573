import { useEffect, useRef, useState } from 'preact/hooks'
import { post, postQuery, useQuery } from '../../console/web/api.ts'
import { Dialog } from '../../console/web/components/dialog.tsx'
import { Tabs } from '../../console/web/components/tabs.tsx'
import type { JsonObject } from '../../console/web/inspector/body.ts'
import { RequestForm } from '../../console/web/inspector/composer.tsx'
import { FrameView } from '../../console/web/inspector/frame.tsx'
import type { SentRequest } from '../../labs/finding.ts'
import { EDITOR_PATH, type EditorInput, type EditorOutput } from '../messages.ts'
import { ByteEditor } from './byte-editor.tsx'

interface SentProps {
  readonly sent: SentRequest
  readonly exercise: string
}

/** The broker's reaction to a lab's request, with a button that opens the request in an editor. */
export function SentView(props: SentProps) {
  const [isOpen, setOpen] = useState(false)
  return (
    <div class="sent">
      <Reaction {...props.sent} />
      <p>
        <b>Try it:</b> {props.exercise}
      </p>
      <button type="button" onClick={() => setOpen(true)}>
        Edit and send
      </button>
      {isOpen && (
        <Dialog title="Edit and send" wide onClose={() => setOpen(false)}>
          <FrameEditor {...props} />
        </Dialog>
      )}
    </div>
  )
}

const Reaction = ({ outcome, errors, result, mistake }: SentRequest) => (
  <div class={outcome === 'responded' && errors.length === 0 && !mistake ? 'story' : 'story warn'}>
    <b>{result}</b>
    {mistake && <p>Diagnosis: {mistake}</p>}
  </div>
)

function FrameEditor({ sent: original, exercise }: SentProps) {
  const [hex, setHex] = useState(original.hex)
  const [tab, setTab] = useState<'bytes' | 'fields'>('bytes')
  const [reply, setReply] = useState<Partial<EditorOutput>>({})
  const { value } = useQuery(
    (signal) => postQuery<EditorOutput>(EDITOR_PATH, { hex }, { signal }),
    [hex],
  )
  // The previous annotation stays until the next one arrives, so that the input keeps its focus.
  const draft = useRef(value)
  draft.current = value ?? draft.current
  const send = async (input: EditorInput) => {
    setReply({})
    const output = await post<EditorOutput>(EDITOR_PATH, { ...input, send: true })
    if ('api' in input) setHex(output.sent!.hex)
    setReply(output)
  }
  if (draft.current === undefined) return null
  const { request, body } = draft.current
  const { api, version } = request.explanation
  return (
    <div class="frame-editor">
      <p>{exercise}</p>
      <Tabs
        label="Edit as"
        selected={tab}
        onSelect={setTab}
        tabs={[
          ['bytes', 'Bytes'],
          ['fields', 'Fields'],
        ]}
      >
        {tab === 'bytes' ? (
          <ByteEditor
            frame={request}
            original={original.hex}
            hex={hex}
            onHex={setHex}
            onSend={() => send({ hex })}
          />
        ) : (
          <RequestForm
            draft={{
              api: api ?? undefined,
              ...(body !== undefined && { version: version!, body: body as JsonObject }),
            }}
            onSend={send}
          />
        )}
      </Tabs>
      <Reply {...reply} />
    </div>
  )
}

function Reply({ sent, response }: Partial<EditorOutput>) {
  const box = useRef<HTMLDivElement>(null)
  useEffect(() => {
    if (sent) box.current!.scrollIntoView({ block: 'nearest' })
  }, [sent])
  return (
    <div class="reply" ref={box}>
      <div role="status">
        {sent ? (
          <Reaction {...sent} />
        ) : (
          <p class="hint">Each request uses a new connection. The result appears here.</p>
        )}
      </div>
      {response && (
        <FrameView
          frame={response}
          kind="response"
          api={response.explanation.api}
          version={response.explanation.version}
        />
      )}
    </div>
  )
}
