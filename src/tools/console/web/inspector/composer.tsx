import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { ExchangeDetail } from '../../../capture/views.ts'
import type { ClusterOverview } from '../../cluster/overview.ts'
import type { ApiSummary } from '../../reference/views.ts'
import { ApiError, get, post, useQuery } from '../api.ts'
import { useConfirmation } from '../components/confirm-button.tsx'
import { EmptyState, InlineMarkdown, Pending } from '../components/display.tsx'
import { Form, Select, TextField } from '../components/form.tsx'
import { Split } from '../components/split.tsx'
import { Tabs } from '../components/tabs.tsx'
import { linkTo } from '../location.ts'
import { convertToVersion, emptyBody, isObject, type Json, type JsonObject } from './body.ts'
import { ExchangeView } from './details.tsx'
import { useReference } from './frame.tsx'
import { Fields } from './value-field.tsx'

/** The APIs that only read or add data. Any other one needs a confirmation. */
const HARMLESS_API =
  /Describe|^(List|Get|Find|Read)|^(ApiVersions|Fetch|OffsetFetch|Metadata|OffsetForLeaderEpoch|Produce|CreateTopics)$/

/** Initial contents of the request editor. */
export interface Draft {
  readonly api?: string | undefined
  readonly version?: number | undefined
  readonly body?: JsonObject | undefined
  /** ID of the target broker. */
  readonly broker?: number | undefined
}

/** An editor for requests of any API and version, with the response beside it. */
export function Composer({ draft }: { draft: Draft }) {
  const [response, setResponse] = useState<ExchangeDetail>()
  const [broker, setBroker] = useState(draft.broker)
  const confirm = useConfirmation()
  const send: RequestFormProps['onSend'] = async (request) => {
    const { api } = request
    const onConfirm = async () => setResponse(await post('api/requests', { ...request, broker }))
    if (HARMLESS_API.test(api)) return onConfirm()
    const children =
      'This request can change or delete data. The broker processes it like any client request.'
    confirm({ action: `Send ${api}`, target: api, children, onConfirm })
  }
  return (
    <Split label="Request and response" first={42}>
      {[
        <RequestForm draft={draft} onSend={send}>
          <BrokerSelect broker={broker} onBroker={setBroker} />
          <a href={linkTo(['inspector'])}>Back to requests</a>
        </RequestForm>,
        response ? (
          <ExchangeView key={response.atMs} exchange={response} />
        ) : (
          <EmptyState title="No response yet">
            <p>
              The broker processes this request like any client request, so any changes take effect.
            </p>
          </EmptyState>
        ),
      ]}
    </Split>
  )
}

interface RequestFormProps {
  readonly draft: Draft
  readonly onSend: (request: { api: string; version: number; body: JsonObject }) => Promise<void>
  /** More controls, beside the API and version. */
  readonly children?: ComponentChildren
}

export function RequestForm({ draft, onSend, children }: RequestFormProps) {
  const [{ api = 'Metadata', version, body }, setDraft] = useState(draft)
  const [text, setText] = useState<string>()
  const reference = useReference(api)
  const known = reference?.name === api ? reference : undefined
  const shown = version ?? known?.versions[1] ?? 0
  const fields = known?.request.fields ?? []
  const value = body ?? emptyBody(fields, shown)
  const choose = (next: Draft) => {
    setDraft(next)
    setText(undefined)
  }
  const chooseVersion = (next: number) =>
    choose({ api, version: next, body: convertToVersion(value, fields, next) })
  const send = () => onSend({ api, version: shown, body: text === undefined ? value : read(text) })
  return (
    <div class="composer">
      <Form action={`Send ${api}`} onSubmit={send} disabled={known === undefined}>
        <div class="tools">
          <ApiSelect api={api} onApi={(next) => choose({ api: next })} />
          <Select
            label="Version"
            value={String(shown)}
            options={versionsOf(known?.versions)}
            onValue={(next) => chooseVersion(Number(next))}
          />
          {children}
        </div>
        {known && (
          <p class="hint">
            <InlineMarkdown text={known.purpose} />
          </p>
        )}
        <Tabs
          label="Editor mode"
          selected={text === undefined ? 'form' : 'json'}
          onSelect={(tab) => {
            if (tab === 'json') setText((last) => last ?? JSON.stringify(value, null, 2))
            else if (text !== undefined && isReadable(text)) {
              choose({ api, version: shown, body: read(text) })
            }
          }}
          tabs={[
            ['form', 'Form'],
            ['json', 'JSON'],
          ]}
        >
          {text === undefined ? (
            <Fields
              fields={fields}
              version={shown}
              value={value}
              onValue={(next) => setDraft({ api, version: shown, body: next })}
            />
          ) : (
            <TextField label="Body" lines={20} value={text} onValue={setText} />
          )}
        </Tabs>
      </Form>
    </div>
  )
}

/** @throws ApiError if the text is not a JSON object */
function read(text: string): JsonObject {
  let value: Json
  try {
    value = JSON.parse(text) as Json
  } catch (error) {
    throw new ApiError('NOT_JSON', (error as Error).message)
  }
  if (!isObject(value)) throw new ApiError('NOT_JSON', 'The request body must be a JSON object')
  return value
}

/** Invalid text stays in the editor; the error is shown when the user sends it. */
function isReadable(text: string): boolean {
  try {
    read(text)
    return true
  } catch {
    return false
  }
}

const versionsOf = ([first, last]: readonly [number, number] = [0, 0]): string[] =>
  Array.from({ length: last - first + 1 }, (_, i) => String(last - i))

function ApiSelect({ api, onApi }: { api: string; onApi: (api: string) => void }) {
  const { value = [] } = useQuery(
    (signal) => get<readonly ApiSummary[]>('api/reference/apis', { signal }),
    [],
  )
  const names = value.map(({ name }) => name).sort()
  return (
    <Select label="API" value={api} options={names.length > 0 ? names : [api]} onValue={onApi} />
  )
}

interface BrokerSelectProps {
  readonly broker: number | undefined
  readonly onBroker: (broker: number | undefined) => void
}

/** Renders nothing for a single broker. */
function BrokerSelect({ broker, onBroker }: BrokerSelectProps) {
  const { value } = useQuery((signal) => get<ClusterOverview>('api/cluster', { signal }), [])
  const ids = value?.brokers.map(({ nodeId }) => String(nodeId)) ?? []
  if (ids.length < 2) return null
  return (
    <Select
      label="Broker"
      value={broker === undefined ? '' : String(broker)}
      options={[['', 'any'], ...ids]}
      onValue={(id) => onBroker(id === '' ? undefined : Number(id))}
    />
  )
}

/** Opens a captured request in the editor. */
export function EditExchange({ number, file }: { number: number; file: string | undefined }) {
  const { value, error } = useQuery(
    (signal) => get<ExchangeDetail>(`api/exchanges/${number}`, { query: { file }, signal }),
    [number, file],
  )
  if (value === undefined) return <Pending error={error} />
  const { api, version, body, connection } = value
  const draft = {
    api: api ?? undefined,
    version: version ?? undefined,
    body: body as JsonObject,
    broker: connection.broker ?? undefined,
  }
  return <Composer draft={draft} />
}
