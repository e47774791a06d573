import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { MessageRow } from '../../../record-io/display/message-row.ts'
import { binaryInteger, originOf } from '../../../record-io/write/dead-letter-headers.ts'
import type { Deserializers } from '../../topics/standard-deserializers.ts'
import { get, useQuery } from '../api.ts'
import { useAction } from '../components/action.tsx'
import { CopyButton } from '../components/copy.tsx'
import { useDialog } from '../components/dialog.tsx'
import { ErrorAlert, Pending, PropertyList, Tag } from '../components/display.tsx'
import { Select } from '../components/form.tsx'
import { formatTimestamp } from '../components/format.ts'
import { headerSearchLink, keySearchLink, recordLink } from '../search/search-links.ts'
import { BytesView } from './bytes-view.tsx'
import { saveFile } from './files.ts'
import { Preview, rawBytes } from './preview.tsx'
import type { Draft } from './produce.tsx'
import { Resend } from './resend.tsx'
import { SNIPPETS, type SnippetName } from './snippets.ts'
import { pathOf } from './use-messages.ts'

interface MessageDetailProps {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly kafka: string
  readonly deserializers: Deserializers
  /** Properties to show before those of the record. */
  readonly properties?: readonly (readonly [string, ComponentChildren])[]
  readonly onEdit: (draft: Draft) => void
  readonly onClose: () => void
}

/** Larger than any message. */
const ALL_BYTES = 2 ** 31 - 1
const TONES = { open: 'warn', committed: 'good', aborted: 'bad' } as const

export function MessageDetail(props: MessageDetailProps) {
  const { topic, partition, offset, kafka, deserializers, properties = [], onEdit, onClose } = props
  const path = `${pathOf(topic)}/messages/${partition}/${offset}`
  const { value: message, error } = useQuery(
    (signal) => get<MessageRow>(path, { query: { ...deserializers }, signal }),
    [path, deserializers],
  )
  useEscapeKey(onClose)
  const { run, error: failure } = useAction('Load the record')
  if (!message) return <Pending error={error} />
  const { key, value, headers, control } = message
  const leading = [...properties, ...originProperty(message)]
  const whole = (signal: AbortSignal) =>
    get<MessageRow>(path, { query: { bytes: ALL_BYTES }, signal })
  const save = (part: 'key' | 'value') => async (signal: AbortSignal) => {
    const bytes = rawBytes((await whole(signal))[part])
    const suffix = { json: 'json', text: 'txt', bytes: 'bin', none: 'bin' }[message[part].kind]
    saveFile(`${topic}-${partition}-${offset}-${part}.${suffix}`, [bytes])
  }
  return (
    <article
      ref={revealOnNarrowScreen}
      class="message"
      aria-label={`Record ${offset} of partition ${partition}`}
    >
      <div class="tools">
        <h2>Offset {offset}</h2>
        <span class="gap" />
        {!control && (
          <>
            <ResendButton topic={topic} partition={partition} offset={offset} />
            <button
              type="button"
              onClick={() => run(async (signal) => onEdit(await whole(signal)))}
            >
              Edit and resend
            </button>
            <CopyAsCode record={{ ...message, topic }} kafka={kafka} />
          </>
        )}
        <button type="button" class="bare" aria-label="Close" onClick={onClose}>
          ×
        </button>
      </div>
      {failure && <ErrorAlert error={failure} />}
      {leading.length > 0 && <PropertyList of={leading} />}
      {control ? (
        <ControlNote control={control} />
      ) : (
        <>
          <BytesView
            title="Key"
            of={key}
            searchLink={keySearchLink(key)}
            onSave={() => run(save('key'))}
          />
          <BytesView title="Value" of={value} onSave={() => run(save('value'))} />
          {headers.length > 0 && <HeaderList headers={headers} />}
        </>
      )}
      <PropertyList of={propertiesOf(message)} />
    </article>
  )
}

const ControlNote = ({ control }: Pick<MessageRow, 'control'>) => (
  <p>
    This control record ends a transaction: <Tag>{control}</Tag>. Consumers do not return it to the
    application.
  </p>
)

/** The toolbars fill a narrow window, so the details start below it. */
function revealOnNarrowScreen(details: HTMLElement | null): void {
  if (matchMedia('(max-width: 700px)').matches) details?.closest('.split')?.scrollIntoView()
}

/** A dialog and a field use the key themselves. */
function useEscapeKey(onEscape: () => void): void {
  useEffect(() => {
    const listener = ({ key, target }: KeyboardEvent) => {
      const isTaken =
        document.querySelector('dialog[open]') ||
        (target as Element).matches('input, select, textarea')
      if (key === 'Escape' && !isTaken) onEscape()
    }
    document.addEventListener('keydown', listener)
    return () => document.removeEventListener('keydown', listener)
  }, [onEscape])
}

/** Links a dead letter to the record that its headers name. */
function originProperty({ headers }: MessageRow): [string, ComponentChildren][] {
  const origin = originOf(headers.map(({ name, value }) => ({ key: name, value: rawBytes(value) })))
  if (origin?.partition === undefined || origin.offset === undefined) return []
  const { topic, partition, offset } = origin
  return [['Original record', <OriginLink topic={topic} partition={partition} offset={offset} />]]
}

function OriginLink(place: Pick<MessageDetailProps, 'topic' | 'partition' | 'offset'>) {
  const { topic, partition, offset } = place
  const path = `${pathOf(topic)}/messages/${partition}/${offset}`
  const { error } = useQuery((signal) => get(path, { query: { bytes: 0 }, signal }), [path])
  const isGone = error?.code === 'OFFSET_OUT_OF_RANGE' || error?.status === 404
  return (
    <>
      <a href={recordLink(place)}>
        {topic}-{partition}, offset {offset}
      </a>{' '}
      {isGone && <Tag tone="warn">no longer exists</Tag>}
    </>
  )
}

function CopyAsCode({ record, kafka }: { record: MessageRow & { topic: string }; kafka: string }) {
  const [snippet, setSnippet] = useState<SnippetName>('kcat, send')
  const options = Object.keys(SNIPPETS) as SnippetName[]
  return (
    <>
      <Select label="Copy as" hideLabel value={snippet} onValue={setSnippet} options={options} />
      <CopyButton label="Copy code" text={() => SNIPPETS[snippet](record, kafka)} />
    </>
  )
}

function ResendButton(props: Pick<MessageDetailProps, 'topic' | 'partition' | 'offset'>) {
  const { topic, partition, offset } = props
  const open = useDialog()
  const selection = {
    partitions: [partition],
    floor: { [partition]: offset },
    until: { [partition]: offset + 1 },
  }
  return (
    <button
      type="button"
      onClick={() =>
        open((close) => <Resend topic={topic} selection={selection} onClose={close} />)
      }
    >
      Resend
    </button>
  )
}

function propertiesOf(message: MessageRow) {
  const { partition, timestampMs, timestampType, leaderEpoch, compression } = message
  const { producer, transaction } = message
  return [
    ['Partition', partition],
    [`Timestamp (${timestampType})`, formatTimestamp(timestampMs)],
    ['Leader epoch', leaderEpoch],
    ...(compression === 'none' ? [] : [['Compression', compression] as const]),
    ...(producer
      ? [
          ['Producer ID', `${producer.id}, epoch ${producer.epoch}`] as const,
          ['Sequence', producer.sequence < 0 ? 'none' : producer.sequence] as const,
        ]
      : []),
    ...(transaction
      ? [['Transaction', <Tag tone={TONES[transaction]}>{transaction}</Tag>] as const]
      : []),
  ] as const
}

function HeaderValue({ name, value }: MessageRow['headers'][number]) {
  const integer = binaryInteger({ key: name, value: rawBytes(value) })
  if (integer !== undefined) {
    return (
      <>
        {String(integer)} <span class="aside">({value.length}-byte integer)</span>
      </>
    )
  }
  if (value.kind !== 'bytes' && value.text.includes('\n')) {
    // A stack trace scrolls, so that the record's value stays in view.
    return <pre>{value.text}</pre>
  }
  const link = headerSearchLink(name, value)
  if (link === undefined) return <Preview of={value} />
  return (
    <a href={link} title="Find in all topics">
      {value.text}
    </a>
  )
}

const HeaderList = ({ headers }: Pick<MessageRow, 'headers'>) => (
  <section>
    <h2>Headers</h2>
    <dl class="headers">
      {headers.map((each, i) => (
        <div key={i}>
          <dt>{each.name}</dt>
          <dd>
            <HeaderValue {...each} />
          </dd>
        </div>
      ))}
    </dl>
  </section>
)
