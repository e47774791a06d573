import { currentLocation, type PageProps } from '../location.ts'
import { TopicView } from './topic-view.tsx'
import { TopicsOverview } from './topics-overview.tsx'

/** Handles `#/topics`, `#/topics/orders` and `#/topics/orders/partitions`. */
export function TopicsPage({ place, about }: PageProps) {
  const [topic, tab] = place.path
  // Each navigation creates a new `place`, from which the search is restored.
  if (topic === undefined)
    return <TopicsOverview key={place} place={currentLocation()} kafka={about.kafka} />
  return <TopicView key={topic} topic={topic} tab={tab} place={place} kafka={about.kafka} />
}
