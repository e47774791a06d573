import type { ProbedBrokers } from './probe.ts'

/** Names the directory through which a trial and the brokers that its test starts exchange files. */
export const TRIAL_VARIABLE = 'SAMSA_EXPLORE_TRIAL'

export const isExplored = (): boolean => Boolean(process.env[TRIAL_VARIABLE])

/** Makes brokers take part in the trial of `samsa explore` that this process belongs to, if any. */
export async function joinExploration<T extends ProbedBrokers>(brokers: T): Promise<T> {
  if (!isExplored()) return brokers
  const { attach } = await import('./attached-brokers.ts')
  attach(brokers, process.env[TRIAL_VARIABLE]!)
  return brokers
}
