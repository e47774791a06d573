// Maps compiled test files to the parts of scripts/test/parts.mjs.

import { parts } from './parts.mjs'
import { kafkaEnvironment, toolEnvironment } from './tools.mjs'

/** Tests that do not need the bundled CLI. */
const IN_PROCESS = ['unit', 'integration', 'simulation', 'tidy', 'runner', 'compat/kafkajs']
/** Tests in which npm may contact its registry. */
const WITH_NPM = [
  'packaging',
  'compat/platformatic',
  'compat/security',
  'docs/links',
  'e2e/soak/action-install',
]

/** Checks whether a file is one of `paths` or inside one. Paths are relative to test/. */
export const isAmong = (paths, file) =>
  paths.some(
    (path) => file.startsWith(`build/test/${path}/`) || file === `build/test/${path}.test.js`,
  )

export const needsCommand = (file) => !isAmong(IN_PROCESS, file)
export const runsNpm = (file) => isAmong(WITH_NPM, file)

/** Returns the part that selects a file's tools. A new file without a part runs like a quick one. */
export const ownerOf = (file) =>
  parts.find(
    ({ files, without = [], node }) => !node && isAmong(files, file) && !isAmong(without, file),
  ) ?? parts.find(({ tier }) => tier === 'quick')

export const environmentOf = (part) => ({ ...toolEnvironment, ...kafkaEnvironment(part) })
