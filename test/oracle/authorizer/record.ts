// Asks Apache Kafka's authorizer 10,000 questions, and keeps what it says:
//   npx tsx test/oracle/authorizer/record.ts
import { writeFileSync } from 'node:fs'
import { apacheAnswers } from '../../support/authorizer/answers.js'
import { questionSets } from '../../support/authorizer/questions.js'

const SEED = 4310
const SETS = 100

const answers = apacheAnswers(questionSets(SEED, SETS))
const text = JSON.stringify({ seed: SEED, answers }, undefined, 2)
writeFileSync('test/golden/acl-decisions.json', `${text}\n`)
