import type { TopicDetail } from '../../topics/topic-views.js'
import { get, useQuery } from '../api.js'
import { ErrorAlert } from '../components/display.js'
import { formatBytes, formatCount } from '../components/format.js'
import { Tabs } from '../components/tabs.js'
import { type ConsoleLocation, linkTo, navigate } from '../location.js'
import { Configs } from './configs.js'
import { TopicGroupList } from './groups.js'
import { Messages } from './messages.js'
import { Partitions } from './partitions.js'

const POLL_MS = 3000
const TABS = [
  ['messages', 'Messages'],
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
            {formatCount(detail.messages, 'message')} · {formatBytes(detail.bytes)} ·{' '}
            {formatCount(detail.partitions.length, 'partition')}
            {detail.unavailable > 0 && ` (${detail.unavailable} unavailable and not counted)`}
          </small>
        )}
      </header>
      {error && <ErrorAlert error={error} />}
      {detail && (
        <Tabs
          label={`Views of ${topic}`}
          tabs={TABS}
          selected={selected}
          onSelect={(name) => navigate(linkTo(['topics', topic, name]), { replace: true })}
        >
          {selected === 'messages' && <Messages {...{ topic, detail, place, kafka }} />}
          {selected === 'partitions' && <Partitions {...{ detail, reload }} />}
          {selected === 'groups' && <TopicGroupList topic={topic} />}
          {selected === 'configuration' && <Configs {...{ detail, reload }} />}
        </Tabs>
      )}
    </>
  )
}
