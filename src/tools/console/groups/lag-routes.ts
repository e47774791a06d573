import { type LagAnswers, lagAnswers } from '../../admin/inspect/lag-text.ts'
import { analyzeGroup } from '../../diagnostics/diagnosis/checks/growing-lag.ts'
import { groupDetail } from '../../diagnostics/diagnosis/evidence/group-detail.ts'
import type { ProblemMonitor } from '../../diagnostics/diagnosis/report/monitor.ts'
import { type Route, route } from '../../http/route.ts'
import type { ConsoleContext } from '../context.ts'

export interface ExplainedLag {
  /** Null without lag. */
  readonly answers: LagAnswers | null
}

/** The response has four short texts, whatever the size of the group. */
export const lagRoutes = (monitor: ProblemMonitor): readonly Route<ConsoleContext>[] => [
  route({
    method: 'GET',
    path: '/groups/{groupId}/lag',
    handle: async ({ context, params }): Promise<ExplainedLag> => {
      monitor.keepAlive()
      const brokers = context.brokers()
      const local = context.localEvidence?.()
      const group = await groupDetail(brokers, params.groupId!, local?.localState)
      const { lagHistories } = monitor
      const analysis = await analyzeGroup(group, {
        ...local,
        brokers,
        wallMs: context.nowMs(),
        lagHistories,
      })
      return { answers: analysis === undefined ? null : lagAnswers(analysis) }
    },
  }),
]
