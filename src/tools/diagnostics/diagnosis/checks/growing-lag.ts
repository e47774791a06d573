import { partitionName } from '../../../../protocol/topic-partition.ts'
import { formatDuration } from '../../../../util/format.ts'
import { analyzeLag, type LagAnalysis } from '../../../admin/inspect/lag-analysis.ts'
import { lagAnswers } from '../../../admin/inspect/lag-text.ts'
import type { Evidence, EvidenceSource } from '../evidence/evidence.ts'
import type { GroupDetail } from '../evidence/group-detail.ts'
import { lagRows } from '../evidence/lag-rows.ts'
import { about, finding, groupSubject, type SubjectFinding } from '../rules/finding.ts'

/** Maximum number of groups whose records one diagnosis samples. */
const MAX_ANALYZED = 5

export async function* growingLags(evidence: Evidence): AsyncIterable<SubjectFinding> {
  const { groups, lagHistories, nowMs } = evidence
  let count = 0
  for (const group of groups) {
    const { groupId, partitions } = group
    const { growingSince: start, points = [] } = lagHistories?.get(groupId) ?? {}
    const [largest] = partitions.toSorted((a, b) => (b.lag ?? 0) - (a.lag ?? 0))
    if (start === undefined || !largest?.lag) continue
    const analysis = ++count <= MAX_ANALYZED ? await analyzeGroup(group, evidence) : undefined
    const answers = analysis && lagAnswers(analysis)
    const growth = `The lag has grown from ${start.lag} to ${points.at(-1)!.lag} in ${formatDuration(nowMs - start.atMs)}. It is largest in \`${partitionName(largest)}\`.`
    const hasRates = analysis?.trend.kind === 'growing'
    const text = [growth, answers?.age, hasRates && answers?.trend].filter(Boolean).join(' ')
    const members = largest.owner === null ? [] : [largest.owner]
    const found = finding('growing-lag', text, { see: ['topics', largest.topic], members })
    const advice = answers?.remedy ? { cause: answers.cause, remedy: answers.remedy } : undefined
    yield { ...about(groupSubject(groupId), found), advice }
  }
}

/** Returns undefined without lag, for a share group, and while a read could fire an injected disk fault. */
export async function analyzeGroup(
  { groupId, type, state, members, partitions }: GroupDetail,
  { brokers, wallMs, lagHistories, histories = [] }: Omit<EvidenceSource, 'nowMs'>,
): Promise<LagAnalysis | undefined> {
  if (type === 'share' || !histories.every((each) => each.mayReadLogs())) return undefined
  // Without these partitions, the others would seem to have all of the lag.
  if (partitions.some((each) => each.isStartUnknown && each.highWatermark !== each.logStartOffset))
    return undefined
  const samples = lagHistories?.get(groupId)?.offsets
  return analyzeLag(brokers, { rows: lagRows(partitions), members, state, samples, wallMs })
}
