// Finds the end states of the undisturbed runs that correspond to the end state of a trial.
import { type EndState, inTopics, recordsIn } from '../evidence/end-state.ts'
import type { Observation } from '../trial/probe.ts'

/**
 * Returns a state for each undisturbed run that has one, with the topic names of the trial.
 * @param states the states of one broker, of which the last is compared
 */
export function referencesFor(
  states: Observation['states'],
  undisturbed: readonly Observation[],
): readonly EndState[] {
  const state = states.at(-1)
  if (!state) return []
  return undisturbed.flatMap((run) => {
    const candidates = (run.brokers ?? [run])
      .flatMap((each) => each.states[states.length - 1] ?? [])
      .map((each) => (run.brokers ? each : withTopicsOf(state, each)))
    return run.brokers ? withSameInput(state, candidates) : candidates
  })
}

/**
 * Selects one of several brokers, whose order can change. If their input does not tell them apart, it
 * selects the one with the fewest records, which is the least likely to suggest a loss.
 */
function withSameInput(state: EndState, candidates: readonly EndState[]): readonly EndState[] {
  const inputOf = (each: EndState): readonly string[] =>
    recordsIn(inTopics(each, each.inputs.slice(0, 1)))
      .map(({ hash }) => hash)
      .sort()
  const input = inputOf(state)
  const similar = candidates.filter(
    (each) => each.inputs[0] === state.inputs[0] && inputOf(each).length === input.length,
  )
  const equal = similar.filter((each) => inputOf(each).join() === input.join())
  const size = ({ partitions }: EndState): number => recordsIn(partitions).length
  return (equal.length > 0 ? equal : similar).sort((a, b) => size(a) - size(b)).slice(0, 1)
}

/** Pairs topics with generated names by the order of their first use. */
function withTopicsOf(state: EndState, reference: EndState): EndState {
  const names = new Map<string, string>()
  for (const role of ['inputs', 'outputs'] as const) {
    const onlyIn = (a: EndState, b: EndState): readonly string[] =>
      a[role].filter((topic) => inTopics(b, [topic]).length === 0 && !b[role].includes(topic))
    const own = onlyIn(state, reference)
    for (const [i, topic] of onlyIn(reference, state).slice(0, own.length).entries())
      names.set(topic, own[i]!)
  }
  // If the input has a fixed name, a new topic has another purpose, such as dead letters.
  if (!reference.inputs.some((topic) => names.has(topic))) return reference
  const rename = (topic: string): string => names.get(topic) ?? topic
  return {
    ...reference,
    partitions: reference.partitions.map((each) => ({ ...each, topic: rename(each.topic) })),
    inputs: reference.inputs.map(rename),
    outputs: reference.outputs.map(rename),
  }
}
