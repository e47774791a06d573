import type { LagAnalysis } from '../../../admin/inspect/lag-analysis.ts'
import { lagAnswers } from '../../../admin/inspect/lag-text.ts'
import { watchLag } from '../../../admin/inspect/lag-watch.ts'
import type { CommittedOffsets } from '../../../admin/models.ts'
import type { GroupDescription } from '../../../admin/views.ts'
import type { Of } from '../../../http/schema.ts'
import type { CommandContext } from '../../context/command.ts'
import { escapeControls } from '../../terminal/terminal.ts'

const MAX_ADVISED_MS = 240_000

/** Returns the JSON fields and the lines about the age, the trend and the cause of a lag. */
export async function explainLag(
  call: CommandContext,
  group: GroupDescription,
  report: Of<typeof CommittedOffsets>,
  watchMs: number | undefined,
): Promise<{ readonly json: object; readonly lines: readonly string[] }> {
  const { brokers } = await call.kafka()
  // Without the control API, the start of a consumer that has not committed is unknown.
  const hasStartOffsets =
    report.uncommitted.every(({ lag }) => !lag) || (await call.findTestApi()) !== undefined
  const analysis = await watchLag(brokers, {
    group,
    report,
    hasStartOffsets,
    wallMs: call.recordTimeMs,
    watchMs,
  }).catch((error: Error) => {
    call.notify(`the lag of group ${group.groupId} was not analyzed: ${error.message}`)
    return undefined
  })
  if (analysis === undefined) return { json: {}, lines: [] }
  if (analysis === 'caught-up')
    return { json: {}, lines: ['', 'Trend:  The group has caught up meanwhile.'] }
  const answers = lagAnswers(analysis)
  const { age, trend, cause, remedy } = answers
  const advice = watchAdvice(analysis)
  const lines = [`Age:    ${age}`, `Trend:  ${trend}${advice}`, `Cause:  ${cause}`]
  if (remedy !== null) lines.push(`Remedy: ${remedy}`)
  return {
    json: { lagAnalysis: { ...analysis, answers } },
    lines: ['', ...lines.map(escapeControls)],
  }
}

/** A consumer that commits once for each fetched batch can take as long as its oldest record has waited. */
function watchAdvice({ oldest, trend, cause }: LagAnalysis): string {
  const isMeasured = trend.kind !== 'unknown' && trend.kind !== 'no-commits'
  if (isMeasured || cause.kind === 'no-members' || cause.kind === 'open-transaction') return ''
  const ageMs = Math.min(oldest?.ageMs ?? 0, MAX_ADVISED_MS / 2)
  if (trend.watchedMs === 0) return ' To measure the trend, add --watch 15s.'
  const minutes = Math.ceil(Math.max(1, 2 * ageMs, 2 * trend.watchedMs) / 60_000)
  return ` To measure the trend, add --watch ${minutes}m.`
}
