import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { MessageRow } from '../../../record-io/display/message-row.js'
import { binaryInteger } from '../../../record-io/write/dead-letter-headers.js'
import type { Deserializers } from '../../topics/standard-deserializers.js'
import { get, useQuery } from '../api.js'
import { CopyButton } from '../components/copy.js'
import { ErrorAlert, PropertyList, Tag } from '../components/display.js'
import { Select } from '../components/form.js'
import { formatTimestamp } from '../components/format.js'
import { headerSearchLink, keySearchLink } from '../search/search-links.js'
import { BytesView } from './bytes-view.js'
import { saveFile } from './files.js'
import { Preview, rawBytes } from './preview.js'
import type { Draft } from './produce.js'
import { Resend } from './resend.js'
import { SNIPPETS, type SnippetName } from './snippets.js'
import { pathOf } from './use-messages.js'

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
  const [snippet, setSnippet] = useState<SnippetName>('kcat, send')
  if (error) return <ErrorAlert error={error} />
  if (!message) return null
  const { key, value, headers, control } = message
  const whole = () => get<MessageRow>(path, { query: { bytes: ALL_BYTES } })
  const save = async (part: 'key' | 'value') => {
    const bytes = rawBytes((await whole())[part])
    const suffix = { json: 'json', text: 'txt', bytes: 'bin', none: 'bin' }[message[part].kind]
    saveFile(`${topic}-${partition}-${offset}-${part}.${suffix}`, [bytes])
  }
  return (
    <article class="message" aria-label={`Record ${offset} of partition ${partition}`}>
      <div class="tools">
        <h2>Offset {offset}</h2>
        <span class="gap" />
        {!control && (
          <>
            <ResendButton topic={topic} partition={partition} offset={offset} />
            <button type="button" onClick={async () => onEdit(await whole())}>
              Edit and resend
            </button>
            <Select
              label="Copy as"
              hideLabel
              value={snippet}
              onValue={setSnippet}
              options={Object.keys(SNIPPETS) as SnippetName[]}
            />
            <CopyButton text={() => SNIPPETS[snippet]({ ...message, topic }, kafka)} />
          </>
        )}
        <button type="button" class="bare" aria-label="Close" onClick={onClose}>
          ×
        </button>
      </div>
      <PropertyList of={[...properties, ...propertiesOf(message)]} />
      {control ? (
        <p>
          This control record ends a transaction: <Tag>{control}</Tag>. Consumers do not return it
          to the application.
        </p>
      ) : (
        <>
          <BytesView
            title="Key"
            of={key}
            searchLink={keySearchLink(key)}
            onSave={() => save('key')}
          />
          {headers.length > 0 && <HeaderList headers={headers} />}
          <BytesView title="Value" of={value} onSave={() => save('value')} />
        </>
      )}
    </article>
  )
}

function ResendButton(props: Pick<MessageDetailProps, 'topic' | 'partition' | 'offset'>) {
  const { topic, partition, offset } = props
  const [isOpen, setOpen] = useState(false)
  const selection = {
    partitions: [partition],
    floor: { [partition]: offset },
    until: { [partition]: offset + 1 },
  }
  return (
    <>
      <button type="button" onClick={() => setOpen(true)}>
        Resend
      </button>
      {isOpen && <Resend topic={topic} selection={selection} onClose={() => setOpen(false)} />}
    </>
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
