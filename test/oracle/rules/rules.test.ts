// Checks the rules of the protocol reference against responses and files from Apache Kafka.
import { isDeepStrictEqual } from 'node:util'
import { t } from '#tap'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { ruleChapters } from '../../../src/tools/protocol-reference/rules.ts'
import { errorMismatch, parseLabel } from '../../support/requests/expected-errors.ts'
import { ALGORITHM_CHECKS } from './algorithm-checks.ts'
import { FILE_CHECKS } from './file-checks.ts'
import { RECORDED_STEPS, type RecordedStep } from './recorded-steps.ts'
import { responsesOf } from './responses.ts'

const rules = ruleChapters.flatMap((chapter) => chapter.rules)
const checks = { ...ALGORITHM_CHECKS, ...FILE_CHECKS }

function hasField(value: unknown, name: string, wanted: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false
  return Object.entries(value).some(
    ([key, inner]) =>
      (key === name && isDeepStrictEqual(inner, wanted)) || hasField(inner, name, wanted),
  )
}

async function isRecorded([script, text, fields = {}]: RecordedStep): Promise<boolean> {
  const { label, expected } = parseLabel(text)
  return (await responsesOf(script, label)).some((response) => {
    if (expected !== undefined && errorMismatch(expected, response) !== undefined) return false
    return Object.entries(fields).every(([name, value]) => hasField(response, name, value))
  })
}

t.test('every rule has a unique title and evidence', async (t) => {
  t.strictSame(
    rules.map(({ title }) => title).sort(),
    Object.keys({ ...RECORDED_STEPS, ...checks }).sort(),
  )
})

for (const { title, text } of rules) {
  t.test(title, async (t) => {
    const steps = RECORDED_STEPS[title] ?? []
    for (const step of steps) t.ok(await isRecorded(step), `${step[0]}: ${step[1]}`)
    await checks[title]?.(t)

    const shown = steps.flatMap(([, label]) => parseLabel(label).expected ?? [])
    const named = text
      .flat()
      .join(' ')
      .split(/\W+/)
      .filter((word) => Object.hasOwn(ErrorCode, word))
    t.strictSame(
      named.filter((name) => !shown.includes(name)),
      [],
      'a recording shows each error that the rule names',
    )
  })
}
