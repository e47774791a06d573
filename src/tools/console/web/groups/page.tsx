import type { PageProps } from '../location.js'
import { GroupView } from './group.js'
import { GroupList } from './list.js'

export function GroupsPage({ place }: PageProps) {
  const [groupId, tab] = place.path
  return groupId === undefined ? (
    <GroupList />
  ) : (
    <GroupView key={groupId} groupId={groupId} tab={tab} />
  )
}
