import type { PageProps } from '../location.js'
import { TopicList } from './topic-list.js'
import { TopicView } from './topic-view.js'

/** Handles `#/topics`, `#/topics/orders` and `#/topics/orders/partitions`. */
export function TopicsPage({ place, about }: PageProps) {
  const [topic, tab] = place.path
  if (topic === undefined) return <TopicList />
  return <TopicView key={topic} topic={topic} tab={tab} place={place} kafka={about.kafka} />
}
