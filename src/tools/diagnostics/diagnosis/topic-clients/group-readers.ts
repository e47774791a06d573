import type { TopicGroups } from '../../../admin/inspect/topic-groups.ts'
import type { TopicReader } from './model.ts'

/** Returns the groups of a topic as their coordinators report them, which works for any Kafka cluster. */
export function groupReaders(groups: TopicGroups, topic: string): readonly TopicReader[] {
  return groups.groupsOf(topic).map((group) => {
    const members = groups.clientsOf(group, topic)
    const clients = members.filter((clientId) => clientId !== '')
    return { group, clients, possibleGroups: [], isActive: members.length > 0 }
  })
}

export const groupLimitations = ({ warnings }: TopicGroups): readonly string[] =>
  warnings.map((warning) => `${warning}.`)
