// Maps compiled test files to the parts of scripts/test/parts.ts.

import { parts } from './parts.ts'
import { kafkaEnvironment, toolEnvironment } from './tools.ts'

/** Tests that do not need the bundled CLI. */
const IN_PROCESS = ['unit', 'integration', 'simulation', 'tidy', 'runner', 'compat/kafkajs']
/** The exceptions in those folders. */
const WITH_COMMAND = ['simulation/histories']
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

export const needsCommand = (file) => !isAmong(IN_PROCESS, file) || isAmong(WITH_COMMAND, file)
export const runsNpm = (file) => isAmong(WITH_NPM, file)

/** Returns the length of the part's path that has the file, or 0. */
function matchLength(part, file) {
  const isPartsSpeed = file.endsWith('.slow.test.js') === (part.slow ?? false)
  const matching = part.files.filter((path) => {
    if (file === `build/test/${path}.test.js`) return true
    return isPartsSpeed && file.startsWith(`build/test/${path}/`)
  })
  return Math.max(0, ...matching.map((path) => path.length))
}

/** Returns the part with the longest path that has the file, if any. */
function findOwner(file) {
  let owner
  let longest = 0
  for (const part of parts) {
    const length = matchLength(part, file)
    if (length > longest) {
      owner = part
      longest = length
    }
  }
  return owner
}

/** Returns those of the compiled `files` that a part runs. */
export function selectFiles(part, files) {
  return part.files.flatMap((path) =>
    files.filter((file) => isAmong([path], file) && findOwner(file) === part),
  )
}

/** Returns the part that selects a file's tools. A new file without a part runs like a quick one. */
export const ownerOf = (file) => findOwner(file) ?? parts.find(({ tier }) => tier === 'quick')

export const environmentOf = (part) => ({ ...toolEnvironment, ...kafkaEnvironment(part) })
