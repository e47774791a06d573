import type { PageProps } from '../location.ts'
import { GroupView } from './group.tsx'
import { GroupList } from './list.tsx'

export function GroupsPage({ place }: PageProps) {
  const [groupId, tab] = place.path
  return groupId === undefined ? (
    <GroupList />
  ) : (
    <GroupView key={groupId} groupId={groupId} tab={tab} />
  )
}
