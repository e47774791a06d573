import type { ExplainedLag } from '../../groups/lag-routes.ts'
import { get, useQuery } from '../api.ts'
import { InlineMarkdown } from '../components/display.tsx'

/** Each request samples records, and the rates change only every few seconds. */
const POLL_MS = 5000

/** Shows the age, the trend and the cause of a group's lag. The page reports errors itself. */
export function LagAnswers({ groupId }: { groupId: string }) {
  const path = `api/groups/${encodeURIComponent(groupId)}/lag`
  const { value, error } = useQuery(
    (signal) => get<ExplainedLag>(path, { signal }),
    [path],
    POLL_MS,
  )
  if (!value?.answers || error) return null
  const { age, trend, cause, remedy } = value.answers
  const rows = Object.entries({ Age: age, Trend: trend, Cause: cause, Remedy: remedy })
  return (
    <section class="lag-answers" aria-label="About the lag">
      {rows.map(
        ([label, text]) =>
          text && (
            <p key={label}>
              <strong>{label}:</strong> <InlineMarkdown text={text} />
            </p>
          ),
      )}
    </section>
  )
}
