import type { PageProps } from '../location.ts'
import { SubjectList } from './subject-list.tsx'
import { SubjectView } from './subject-view.tsx'

/** Handles `#/schemas` and `#/schemas/orders-value?version=3&since=2`. */
export function SchemasPage({ place }: PageProps) {
  const [subject] = place.path
  if (subject === undefined) return <SubjectList />
  return <SubjectView key={subject} subject={subject} place={place} />
}
