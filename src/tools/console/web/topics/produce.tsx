import { useState } from 'preact/hooks'
import type { DisplayBytes } from '../../../record-io/display/display-bytes.ts'
import type { MessageRow } from '../../../record-io/display/message-row.ts'
import { originOf } from '../../../record-io/write/dead-letter-headers.ts'
import { PARTITION_RULE } from '../../../record-io/write/resend-rules.ts'
import type { ProducedBatch } from '../../../record-io/write/topic-writer.ts'
import type { SchemaExample } from '../../schemas/example-job.ts'
import type { SubjectsOverview } from '../../schemas/overview.ts'
import type { EditedPlan } from '../../topics/resend.ts'
import type { SchemaName, TopicSchemaNames } from '../../topics/schema-routes.ts'
import { get, post, postQuery, useQuery } from '../api.ts'
import { Dialog } from '../components/dialog.tsx'
import { Form, Select, TextField } from '../components/form.tsx'
import { linkTo, navigate } from '../location.ts'
import { rawBytes } from './preview.tsx'
import {
  needsSerializing,
  type Typed,
  TypedField,
  toPayload,
  typedOf,
  typedSchema,
} from './typed-field.tsx'
import { mayBeWritten, pathOf } from './use-messages.ts'

/** Initial contents of the produce form. */
export interface Draft {
  readonly partition?: number
  readonly key?: DisplayBytes
  readonly value?: DisplayBytes
  readonly headers?: readonly { readonly name: string; readonly value: DisplayBytes }[]
}

interface Header {
  readonly name: string
  readonly value: Typed
}

interface ProduceProps {
  readonly topic: string
  readonly partitions: number
  readonly draft: Draft
  /** The topic's newest message, which suggests the format of the value. */
  readonly latest: MessageRow | undefined
  readonly onClose: () => void
  readonly onProduced: (at: { readonly partition: number; readonly offset: number }) => void
}

export function Produce(props: ProduceProps) {
  const { partitions, draft, latest, onClose, onProduced } = props
  const [target, setTopic] = useState(props.topic)
  const topic = target.trim()
  const isSameTopic = topic === props.topic
  const subjects = useSubjects()
  const originalKey: Typed = draft.key ? typedOf(draft.key) : { kind: 'none', text: '' }
  const schemas = useTopicSchemas(topic)
  const [key, setKey] = useState(originalKey)
  const isKeyEdited = !isSameContent(key, originalKey)
  const [chosen, setPartition] = useState<string>()
  // The record's own partition is right for its key, whichever partitioner has selected it.
  const partition = chosen ?? (isKeyEdited ? '' : String(draft.partition ?? ''))
  const [edited, setValue] = useState(draft.value && typedOf(draft.value))
  const value = useExample(topic, emptyValue(schemas.value, latest), edited, schemas.value)
  const [headers, setHeaders] = useState<readonly Header[]>(draft.headers ?? [])
  const [warnings, setWarnings] = useWarnings(JSON.stringify([topic, key, value]))
  const send = async (signal: AbortSignal) => {
    const found = await schemaWarnings(topic, key, value)
    const record = {
      ...(await toRecord(topic, key, value, headers, (message) => found.push(message))),
      partition: partition === '' || !isSameTopic ? undefined : Number(partition),
    }
    const plan = draft.key && (await planEdited(topic, record, isKeyEdited))
    found.push(...(plan?.warnings ?? []).map((each) => `${each}.`))
    signal.throwIfAborted()
    setWarnings(found)
    // The dialog closes after producing, so new warnings require a confirmation.
    if (found.some((each) => !warnings.includes(each))) return
    const planned = { ...record, partition: plan?.partition ?? record.partition }
    const at = await produceRecord(topic, planned)
    onClose()
    if (isSameTopic) onProduced(at)
    else navigate(linkTo(['topics', topic], { record: `${at.partition}-${at.offset}` }))
  }
  return (
    <Dialog title={`Produce to ${topic}`} wide onClose={onClose}>
      <Form action={warnings.length > 0 ? 'Produce anyway' : 'Produce'} onSubmit={send}>
        {draft.headers && <TopicField headers={draft.headers} value={target} onValue={setTopic} />}
        {isSameTopic && partitions > 1 && (
          <PartitionField
            count={partitions}
            hasKey={key.kind !== 'none'}
            value={partition}
            onValue={setPartition}
          />
        )}
        <TypedField
          label="Key"
          typed={key}
          lines={2}
          subjects={{ names: subjects, own: schemas.key, usual: `${topic}-key` }}
          onTyped={setKey}
        />
        <TypedField
          label="Value"
          typed={value}
          lines={12}
          subjects={{ names: subjects, own: schemas.value, usual: `${topic}-value` }}
          onTyped={setValue}
        />
        <HeaderFields headers={headers} onChange={setHeaders} />
        <ProduceWarnings warnings={warnings} />
      </Form>
    </Dialog>
  )
}

/** Returns the warnings about the form's content, until that changes. */
function useWarnings(content: string): [readonly string[], (warnings: readonly string[]) => void] {
  const [last, setLast] = useState({ content, warnings: [] as readonly string[] })
  return [
    last.content === content ? last.warnings : [],
    (warnings) => setLast({ content, warnings }),
  ]
}

const ProduceWarnings = ({ warnings }: { warnings: readonly string[] }) => (
  <>
    {warnings.map((warning) => (
      <div class="problem" role="alert" key={warning}>
        {warning}
      </div>
    ))}
  </>
)

const isSameContent = (a: Typed, b: Typed): boolean =>
  (['kind', 'text', 'subject', 'version', 'message'] as const).every(
    (field) => a[field] === b[field] || (a.kind !== 'schema' && field === 'subject'),
  )

const planEdited = (topic: string, record: object, isKeyEdited: boolean): Promise<EditedPlan> =>
  postQuery(`${pathOf(topic)}/edited-record`, { records: [record], isKeyEdited })

async function produceRecord(topic: string, record: object): Promise<ProducedBatch> {
  const path = `${pathOf(topic)}/records`
  const response = await post<{ produced: readonly ProducedBatch[] }>(
    path,
    { records: [record] },
    { ifLost: mayBeWritten(topic) },
  )
  return response.produced[0]!
}

interface FieldProps {
  readonly value: string
  readonly onValue: (value: string) => void
}

function TopicField({ headers, ...field }: FieldProps & Pick<MessageRow, 'headers'>) {
  const origin = originOf(headers.map(({ name, value }) => ({ key: name, value: rawBytes(value) })))
  return (
    <>
      <TextField
        label="Target topic"
        required
        help={`In another topic, ${PARTITION_RULE}.`}
        {...field}
      />
      {origin && (
        <button type="button" onClick={() => field.onValue(origin.topic)}>
          Use the original topic, {origin.topic}
        </button>
      )}
    </>
  )
}

const PartitionField = ({
  count,
  hasKey,
  ...field
}: FieldProps & { count: number; hasKey: boolean }) => (
  <Select
    label="Partition"
    {...field}
    options={[
      ['', hasKey ? 'By key hash (like the Java client)' : 'First partition'],
      ...Array.from({ length: count }, (_, i) => [String(i), `Partition ${i}`] as const),
    ]}
  />
)

async function schemaWarnings(topic: string, key: Typed, value: Typed): Promise<string[]> {
  const schemas = await topicSchemas(topic)
  return [
    ...plainTextWarnings(key, 'key', schemas.key),
    ...plainTextWarnings(value, 'value', schemas.value),
  ]
}

function plainTextWarnings(
  { kind }: Typed,
  part: string,
  schema: SchemaName | undefined,
): string[] {
  if ((kind !== 'text' && kind !== 'json') || schema === undefined) return []
  if (schema.file !== undefined)
    return [`The topic has the schema ${schema.file}, but this ${part} is not serialized with it.`]
  return [
    `The topic has the subject ${schema.subject}, but this ${part} has no schema. Schema registry deserializers will reject it.`,
  ]
}

async function toRecord(
  topic: string,
  key: Typed,
  value: Typed,
  headers: readonly Header[],
  warn: (message: string) => void,
) {
  // Serialized data starts with its schema ID, but deserializers prefer the ID in a header.
  const stale = Object.entries({ key, value }).flatMap(([part, typed]) =>
    needsSerializing(typed) ? [`__${part}_schema_id`] : [],
  )
  const sent = headers
    .filter(({ name }) => !stale.includes(name))
    .map(async ({ name, value }) => ({
      name,
      value: await toPayload(topic, `header ${name}`, value, warn),
    }))
  return {
    headers: await Promise.all(sent),
    key: await toPayload(topic, 'key', key, warn),
    value: await toPayload(topic, 'value', value, warn),
  }
}

/** Returns the names of the subjects that are not deleted. */
function useSubjects(): readonly string[] {
  const { value } = useQuery((signal) => get<SubjectsOverview>('api/schemas', { signal }), [])
  return (value?.subjects ?? []).flatMap(({ subject, deleted }) => (deleted ? [] : [subject]))
}

/** An unreadable registry does not prevent writing. */
const topicSchemas = (topic: string): Promise<TopicSchemaNames> =>
  get<TopicSchemaNames>(`${pathOf(topic)}/schemas`).catch(() => ({}))

const useTopicSchemas = (topic: string): TopicSchemaNames =>
  useQuery(() => topicSchemas(topic), [topic]).value ?? {}

/** Returns the edited value, or else the empty one with an example of its schema. */
function useExample(
  topic: string,
  empty: Typed,
  edited: Typed | undefined,
  own: SchemaName | undefined,
): Typed {
  const owner = own
    ? pathOf(topic)
    : `api/schemas/${encodeURIComponent(empty.subject ?? '')}/latest`
  const path = !edited && empty.kind === 'schema' ? `${owner}/example` : undefined
  const { value } = useQuery(
    async (signal) => (path === undefined ? undefined : get<SchemaExample>(path, { signal })),
    [path],
  )
  return edited ?? (value && 'json' in value ? { ...empty, text: value.json } : empty)
}

/** Selects the format that the topic's schema or messages suggest. */
function emptyValue(own: SchemaName | undefined, latest?: MessageRow): Typed {
  if (own !== undefined) return { kind: 'schema', text: '', ...typedSchema(own) }
  const schema = latest?.value.decoded?.schema
  if (schema && 'subject' in schema) return { kind: 'schema', text: '', subject: schema.subject }
  return { kind: latest?.value.kind === 'json' ? 'json' : 'text', text: '' }
}

interface HeaderFieldsProps {
  readonly headers: readonly Header[]
  readonly onChange: (headers: readonly Header[]) => void
}

function HeaderFields({ headers, onChange }: HeaderFieldsProps) {
  const change = (at: number, by: Partial<Header>) =>
    onChange(headers.map((each, i) => (i === at ? { ...each, ...by } : each)))
  return (
    <>
      {headers.map((each, i) => (
        <div class="header" key={i}>
          <TextField
            label="Header"
            required
            value={each.name}
            onValue={(name) => change(i, { name })}
          />
          <TypedField
            label="Header value"
            typed={each.value}
            onTyped={(value) => change(i, { value })}
          />
          <button
            type="button"
            class="bare"
            aria-label={`Remove header ${each.name}`}
            onClick={() => onChange(headers.filter((_, at) => at !== i))}
          >
            ×
          </button>
        </div>
      ))}
      <button
        type="button"
        onClick={({ currentTarget: button }) => {
          onChange([...headers, { name: '', value: { kind: 'text', text: '' } }])
          requestAnimationFrame(() =>
            button.previousElementSibling?.querySelector('input')?.focus(),
          )
        }}
      >
        Add a header
      </button>
    </>
  )
}
