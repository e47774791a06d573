import type { TopicDetail } from '../../topics/topic-views.ts'
import { get, useQuery } from '../api.ts'
import { QueryStatus } from '../components/display.tsx'
import { formatBytes, formatCount } from '../components/format.ts'
import { GlossaryText } from '../components/glossary-text.tsx'
import { Tabs } from '../components/tabs.tsx'
import { type ConsoleLocation, currentLocation, linkTo, navigate } from '../location.ts'
import { Configs } from './configs.tsx'
import { TopicGroupList } from './groups.tsx'
import { Messages } from './messages.tsx'
import { Partitions } from './partitions.tsx'
import { TopicClientsLine } from './topic-clients.tsx'

const POLL_MS = 3000
const TABS = [
  ['messages', 'Records'],
  ['partitions', 'Partitions'],
  ['groups', 'Consumer groups'],
  ['configuration', 'Configuration'],
] as const

interface TopicViewProps {
  readonly topic: string
  readonly tab: string | undefined
  readonly place: ConsoleLocation
  /** Bootstrap servers. */
  readonly kafka: string
}

export function TopicView({ topic, tab, place, kafka }: TopicViewProps) {
  const {
    value: detail,
    error,
    reload,
  } = useQuery(
    (signal) => get<TopicDetail>(`api/topics/${encodeURIComponent(topic)}`, { signal }),
    [topic],
    POLL_MS,
  )
  const [selected] = TABS.find(([name]) => name === tab) ?? TABS[0]
  return (
    <>
      <header class="tools">
        <a href={linkTo(['topics'])}>Topics</a>
        <h1>{topic}</h1>
        {detail && (
          <small>
            <GlossaryText text={summaryOf(detail)} />
          </small>
        )}
      </header>
      <QueryStatus value={detail} error={error} />
      {detail && <TopicClientsLine key={topic} topic={topic} />}
      {detail && (
        <Tabs
          label={`Views of ${topic}`}
          tabs={TABS}
          selected={selected}
          onSelect={(name) =>
            navigate(linkTo(['topics', topic, name], currentLocation().query), { replace: true })
          }
        >
          {selected === 'messages' && (
            // Each navigation creates a new `place`, from which the view is restored.
            <Messages
              key={place}
              topic={topic}
              detail={detail}
              place={currentLocation()}
              kafka={kafka}
            />
          )}
          {selected === 'partitions' && <Partitions detail={detail} reload={reload} />}
          {selected === 'groups' && <TopicGroupList topic={topic} />}
          {selected === 'configuration' && <Configs detail={detail} reload={reload} />}
        </Tabs>
      )}
    </>
  )
}

function summaryOf({ messages, bytes, partitions, unavailable }: TopicDetail): string {
  const records = `${messages > 0 ? 'at most ' : ''}${formatCount(messages, 'record')}`
  const missing = unavailable > 0 ? ` (${unavailable} unavailable and not counted)` : ''
  return `${records} · ${formatBytes(bytes)} · ${formatCount(partitions.length, 'partition')}${missing}`
}
