import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Test } from '#tap'
import { freePort } from '../../support/ports.ts'
import { installedExample, reportIn, tryExample } from './example.ts'
import { junitTests } from './report.ts'

/** Installs the example `project-file`, with free ports in place of its fixed ones. */
export async function installedProject(t: Test): Promise<string> {
  const folder = await installedExample(t, 'project-file')
  const ports: Record<string, number> = { 9192: await freePort(), 8081: await freePort() }
  for (const name of ['samsa.config.yaml', 'compose.yaml', 'test/setup.test.js']) {
    const text = readFileSync(join(folder, name), 'utf8')
      .replace('schemaRegistry: true', 'schemaRegistry: { port: 8081 }')
      .replaceAll(/9192|8081/g, (port) => String(ports[port]))
    writeFileSync(join(folder, name), text)
  }
  return folder
}

/** Runs its Node tests against their own broker, or against the one on the file's ports. */
export const checkProject = (t: Test, folder: string, broker: 'own' | 'running'): Promise<void> =>
  tryExample(t, folder, {
    command: process.execPath,
    args: [
      '--test',
      '--test-reporter=junit',
      `--test-reporter-destination=${broker}.xml`,
      'test/setup.test.js',
    ],
    env: { RUNNING: broker === 'running' ? '1' : '' },
    testsMin: 3,
    report: reportIn(`${broker}.xml`, junitTests),
  })
