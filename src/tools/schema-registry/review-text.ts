/** The sentences of a review, which the commands, the seeds and the console share. */
import { listText } from '../../util/format.ts'
import { type Comparison, directionsOf, passes, type Reading, type Review } from './review-model.ts'

const QUESTIONS = {
  backward: 'Can new consumers read old records?',
  forward: 'Can running consumers read new records?',
} as const

const DEMANDS = {
  backward: 'new consumers can read old records',
  forward: 'running consumers can read new records',
} as const

/** Returns the answers for each compared version that needs attention, and then the verdict. */
export function reviewLines(review: Review): string[] {
  const shown = review.comparisons.filter((each, i) => i === 0 || !passes(each, review.level))
  return [
    ...shown.flatMap((each) => [
      `Compared ${review.new} (new) with ${each.old} (old).`,
      ...answerLines('backward', each.backward),
      ...answerLines('forward', each.forward),
      '',
    ]),
    ...(review.registryMessages ?? []).map((message) => `The registry reports: ${message}`),
    ...verdictSentences(review),
  ]
}

/** Returns the verdict and its causes as one paragraph, for an error. */
export function reviewText(review: Review): string {
  const failed = review.comparisons.find((each) => !passes(each, review.level))
  const findings = directionsOf(review.level).flatMap((direction) =>
    failed?.[direction].isAccepted === false ? failed[direction].findings : [],
  )
  const causes = findings.map(({ cause, remedy }) => `${cause} ${remedy}`)
  return [...verdictSentences(review), ...causes].join(' ')
}

function answerLines(direction: keyof typeof QUESTIONS, { canRead, findings }: Reading): string[] {
  const yes = findings.length === 0 ? 'Yes.' : 'Yes, but:'
  return [
    `${QUESTIONS[direction]} ${canRead ? yes : 'No:'}`,
    ...findings.flatMap(({ cause, remedy }) => [`  - ${cause}`, `    ${remedy}`]),
  ]
}

function verdictSentences(review: Review): string[] {
  const { level, comparisons, isCompatible, registryMessages } = review
  const failed = comparisons.filter((each) => !passes(each, level))
  const verdict = isCompatible ? 'is compatible' : 'is not compatible'
  const old = namesOf(isCompatible || failed.length === 0 ? comparisons : failed)
  const demands = directionsOf(level).map((direction) => DEMANDS[direction])
  const meaning =
    level === 'NONE' ? 'allows any change' : `requires that ${demands.join(', and that ')}`
  const sentence = `${review.new.replace(/^the /, 'The ')} ${verdict} with ${old} at the level ${level}, which ${meaning}.`
  if (registryMessages !== undefined)
    return [sentence, "That is the registry's decision. Its rules differ from Confluent's here."]
  return [sentence, ...(isCompatible ? orderAdvice(comparisons[0]!) : [])]
}

function namesOf(comparisons: readonly Comparison[]): string {
  const [first, ...others] = comparisons
  if (others.length === 0) return first!.old
  const versions = others.map(({ version }) => String(version))
  return `${first!.old} and its earlier ${others.length === 1 ? 'version' : 'versions'} ${listText(versions)}`
}

function orderAdvice({ backward, forward }: Comparison): string[] {
  if (backward.canRead && forward.canRead) return []
  if (backward.canRead)
    return ['Update all consumers before any producer, or else they fail or misread records.']
  if (!forward.canRead)
    return [
      'The level allows it, but consumers fail or misread records in either order of updates.',
    ]
  return [
    'Update all producers first, and let the consumers finish the old records before their update.',
  ]
}
