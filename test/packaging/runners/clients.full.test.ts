// @tools npm confluent-javascript
// @timeout 900

import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { createProject, expectResults, RUNNERS } from './runners.ts'

const NEST = ['@nestjs/common', '@nestjs/core', '@nestjs/microservices', 'reflect-metadata', 'rxjs']
const CONFLUENT = 'node_modules/@confluentinc'

const project = await createProject(t, NEST)
symlinkSync(join(process.env.SAMSA_TEST_CONFLUENT_NODE!, CONFLUENT), join(project, CONFLUENT))

for (const runner of RUNNERS) {
  t.test(`the Confluent client and NestJS in ${runner}`, async (t) => {
    const expected = { startConfluent: 'passed', startNest: 'passed' } as const
    t.notMatch(await expectResults(t, project, runner, 'clients', expected), /Samsa/)
  })
}
