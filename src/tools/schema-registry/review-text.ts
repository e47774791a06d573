/** The sentences of a review, which the commands, the seeds and the console share. */
import { listText } from '../../util/format.ts'
import {
  type Comparison,
  directionsOf,
  isSafeAt,
  passes,
  type Reading,
  type Review,
} from './review-model.ts'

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
  const { comparisons, level } = review
  const shown = comparisons.filter(
    (each, i) => i === 0 || !passes(each, level) || !isSafeAt(each, level),
  )
  return [
    ...shown.flatMap((each) => [
      `Compared ${review.new} (new) with ${each.old} (old).`,
      ...answerLines('backward', each.backward),
      ...answerLines('forward', each.forward),
      '',
    ]),
    ...(review.registryMessages ?? []).map((message) => `The registry reports: ${message}`),
    ...verdictLines(review),
  ]
}

/** Returns the registry's rejection and its causes as one paragraph, for an error. */
export function reviewText(review: Review): string {
  const readings = rejectedReadings(review)
  const findings = readings.flatMap((each) => each.findings)
  return [
    compatibilitySentence(review),
    ...findings.map(({ cause, remedy }) => `${cause} ${remedy}`),
    ...readings.flatMap(({ canRead, violations }) => (canRead ? violations : [])),
  ].join(' ')
}

/** Returns the rejected directions of the latest version that has some. */
function rejectedReadings({ comparisons, level }: Review): Reading[] {
  const failed = comparisons.find((each) => !passes(each, level))
  const readings = directionsOf(level).flatMap((direction) => failed?.[direction] ?? [])
  return readings.filter(({ isAccepted }) => !isAccepted)
}

function answerLines(direction: keyof typeof QUESTIONS, { canRead, findings }: Reading): string[] {
  const others = findings.filter(({ fails }) => !fails)
  const yes = findings.length === 0 ? 'Yes.' : 'Yes, but:'
  return [
    `${QUESTIONS[direction]} ${canRead ? yes : 'No:'}`,
    ...findingLines(findings.filter(({ fails }) => fails)),
    ...(!canRead && others.length > 0 ? ['  Also check:'] : []),
    ...findingLines(others),
  ]
}

const findingLines = (findings: Reading['findings']): string[] =>
  findings.flatMap(({ cause, remedy }) => [`  - ${cause}`, `    ${remedy}`])

function verdictLines(review: Review): string[] {
  const { level, comparisons, isSafe, isCompatible, registryMessages } = review
  const subject = capitalized(review.new)
  if (isSafe === isCompatible) {
    const sentence = compatibilitySentence(review)
    return isSafe ? [sentence, ...orderAdvice(comparisons[0]!)] : [sentence]
  }
  if (isCompatible) {
    const broken = comparisons.filter((each) => !isSafeAt(each, level))
    return [
      `${subject} is not safe after ${namesOf(broken)} ${levelText(level)}.`,
      'A registry accepts it nevertheless, because its rules do not detect this change.',
    ]
  }
  const safe = `${subject} is safe after ${namesOf(comparisons)} ${levelText(level)}.`
  if (registryMessages !== undefined)
    return [safe, "The registry rejects it nevertheless. Its rules differ from Confluent's here."]
  return [
    safe,
    ...orderAdvice(comparisons[0]!),
    'A registry rejects it nevertheless, because its rules are stricter:',
    ...rejectedReadings(review).flatMap(({ violations }) =>
      violations.map((each) => `  - ${each}`),
    ),
  ]
}

function compatibilitySentence({ new: name, level, comparisons, isCompatible }: Review): string {
  const failed = comparisons.filter((each) => !passes(each, level))
  const verdict = isCompatible ? 'is compatible' : 'is not compatible'
  const old = namesOf(isCompatible || failed.length === 0 ? comparisons : failed)
  return `${capitalized(name)} ${verdict} with ${old} ${levelText(level)}.`
}

/** A file name stays as it is. */
const capitalized = (name: string): string => name.replace(/^the /, 'The ')

function levelText(level: Review['level']): string {
  if (level === 'NONE') return 'at the level NONE, which allows any change'
  const demands = directionsOf(level).map((direction) => DEMANDS[direction])
  return `at the level ${level}, which requires that ${demands.join(', and that ')}`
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
