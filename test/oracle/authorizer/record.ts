// Records the decisions of Apache Kafka's authorizer for 10,000 queries:
//   node test/oracle/authorizer/record.ts
import { writeFileSync } from 'node:fs'
import { apacheKafkaDecisions } from '../../support/authorizer/decisions.ts'
import { querySets } from '../../support/authorizer/queries.ts'

const SEED = 4310
const SETS = 100

const decisions = apacheKafkaDecisions(querySets(SEED, SETS))
const text = JSON.stringify({ seed: SEED, answers: decisions }, undefined, 2)
writeFileSync('test/golden/acl-decisions.json', `${text}\n`)
