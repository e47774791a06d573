import { readFileSync } from 'node:fs'
import { t } from '#tap'
import { firstDifference } from '../../../support/authorizer/decisions.ts'
import { querySets } from '../../../support/authorizer/queries.ts'

t.test('10,000 authorization decisions match Apache Kafka', async (t) => {
  const text = readFileSync('test/golden/acl-decisions.json', 'utf8')
  const { seed, answers }: { seed: number; answers: string[] } = JSON.parse(text)
  const differences = querySets(seed, answers.length).flatMap(
    (set, index) => firstDifference(set, answers[index]!) ?? [],
  )
  t.equal(answers.join('').length, 10_000)
  t.strictSame(differences.slice(0, 1), [])
})
