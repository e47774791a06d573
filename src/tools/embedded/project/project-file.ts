// The loader of samsa.config.yaml, which every entry point uses.

import { absolutePath, currentDirectory } from '../../../env/disk/absolute-path.ts'
import {
  isDescriptorPath,
  isOwnPath,
  namedPathType,
  userIdOf,
} from '../../../env/disk/host-files.ts'
import { isAbsolute } from '../../../env/disk/host-paths.ts'
import { brokerConfigs, samsaConfigs } from '../../../metadata/config/broker-configs.ts'
import type { ConfigTable, ConfigType } from '../../../metadata/config/config-def.ts'
import { nearestName } from '../../../metadata/config/nearest-name.ts'
import { isObject, type Json, JsonNumber } from '../../../util/json.ts'
import {
  errorAt,
  invalidKey,
  type Locate,
  type Problem,
  problemAt,
  problemError,
} from '../../../util/key-path.ts'
import { textOf, textOrLatin1 } from '../../../util/text.ts'
import { type UnknownField, validationError } from '../../http/schema.ts'
import { plainValue, YamlScalar } from '../../record-io/values/exact-records.ts'
import { withoutPlacement } from '../options/placement.ts'
import { contentDigest } from '../seed/digests.ts'
import type { LoadedSeed } from '../seed/loaded-seed.ts'
import { checkSeed, type Seed } from '../seed/seed.ts'
import { MAX_MIB, readSeed, withFiles } from '../seed/seed-file.ts'
import { withLine } from '../seed/seed-lines.ts'
import { directoryOf, diskStorage, pathIn, type SeedStorage } from '../seed/seed-storage.ts'
import { parseYaml } from '../seed/seed-yaml.ts'
import { overridePathOf } from './override-path.ts'
import { mergeOptions, type Project, type ProjectOptions } from './project.ts'
import { checkProjectOptions, checkProjectSeed } from './project-checks.ts'
import { PROJECT_SCHEMA } from './project-schema.ts'

/** Keys are short, so a suggestion may differ in half of its characters. */
const MAX_KEY_ERRORS = 0.5
const SEED_SECTION = /^(topics|groups|shareGroups|schemas)\b/
const SETTINGS: ConfigTable = { ...brokerConfigs, ...samsaConfigs }
const NUMERIC_TYPES: readonly ConfigType[] = ['SHORT', 'INT', 'LONG', 'DOUBLE']

/** A project file or its override file, whose seeds have not been read. */
interface ProjectDocument {
  readonly options: ProjectOptions
  readonly seed: Seed | string | (Seed | string)[]
  readonly warnings: readonly string[]
  readonly locate: Locate
}

/**
 * Reads and validates a project file, its override file, and all files that they name.
 * @throws TypeError with the file and the line
 */
export async function loadProject(
  path: string,
  storage: SeedStorage = diskStorage,
): Promise<Project> {
  const { options, documents } = await readProject(path, storage)
  const seeds: LoadedSeed[] = []
  for (const document of documents) {
    const { seed } = document
    for (const [i, each] of [seed].flat().entries()) {
      const key = Array.isArray(seed) ? `seed[${i}]` : 'seed'
      const loaded = await loadSeedAt(key, each, directoryOf(path), storage, document)
      await checkProjectSeed(loaded, options, seeds).catch((error) => {
        throw located(error, loaded.locate!)
      })
      seeds.push(loaded)
    }
  }
  return { path, options, seeds }
}

/** Like {@link loadProject}, but adds the digest of each regular file that it has read, by absolute path. */
export async function loadProjectWithDigests(
  path: string,
): Promise<Project & { readonly digests: Readonly<Record<string, string>> }> {
  const digests: Record<string, string> = {}
  const read: SeedStorage['read'] = (file, maxMib) => {
    const content = diskStorage.read(file, maxMib)
    // Other commands read these files again to detect edits, and would block on a pipe.
    const isRereadable = namedPathType(file) === 'file' && !isDescriptorPath(file)
    if (content !== undefined && isRereadable) digests[absolutePath(file)] = contentDigest(content)
    return content
  }
  return { ...(await loadProject(path, { ...diskStorage, read })), digests }
}

/** Reads and validates only the project file and its override file. @throws TypeError with the file and the line */
export async function readProject(
  path: string,
  storage: SeedStorage = diskStorage,
): Promise<{ readonly options: ProjectOptions; readonly documents: readonly ProjectDocument[] }> {
  const content = storage.read(path, MAX_MIB.yaml)
  if (content === undefined) {
    // A build tool can run tests in another directory than the one in which it was started.
    const directory = isAbsolute(path) ? undefined : currentDirectory()
    throw new TypeError(`${path}: no such file${directory ? ` in ${directory}` : ''}`)
  }
  const base = await parseDocument(path, content, (options) => options)
  const overridePath = overridePathOf(path)
  const overrides = overridePath && storage.read(overridePath, MAX_MIB.yaml)
  if (!overrides) return { options: base.options, documents: [base] }
  // In a directory such as /tmp, any user could add the file.
  if (!isOwnPath(overridePath) && userIdOf(overridePath) !== userIdOf(path)) {
    throw new TypeError(
      `${overridePath} belongs to another user than ${path}. Change its owner, or remove it`,
    )
  }
  // A file whose keys are all commented out overrides nothing.
  if (!/^\s*[^#\s]/m.test(textOrLatin1(overrides)))
    return { options: base.options, documents: [base] }
  const merged = await parseDocument(overridePath, overrides, (options) =>
    withOverrides(base.options, options),
  )
  return { options: merged.options, documents: [base, merged] }
}

/** Like the flag `--port`, the key `port` also replaces the listeners. */
function withOverrides(base: ProjectOptions, overrides: ProjectOptions): ProjectOptions {
  const { config = {} } = base
  const kept = overrides.port === undefined ? config : withoutPlacement(Object.entries(config))
  return mergeOptions({ ...base, config: kept }, overrides)
}

/** @param complete adds the options of other files, before they are checked together */
async function parseDocument(
  path: string,
  content: Buffer,
  complete: (options: ProjectOptions) => ProjectOptions,
): Promise<ProjectDocument> {
  let locate: Locate = ({ message }) => `${path}: ${message}`
  try {
    const { json, outline, warnings } = await parseYaml(textOf(content))
    locate = (problem) => `${path}: ${withLine(problem, outline())}`
    const { seed = [], directory, ...rest } = validated(json)
    if (directory === '') throw invalidKey('directory', 'must not be empty')
    const resolved = directory && (pathIn(directoryOf(path), directory) || '.')
    const options = complete({ ...rest, ...(resolved !== undefined && { directory: resolved }) })
    checkProjectOptions(options)
    return { options, seed, warnings, locate }
  } catch (error) {
    throw located(error, locate)
  }
}

const located = (error: unknown, locate: Locate): TypeError =>
  new TypeError(locate(error as Error), { cause: error })

function validated(json: Json): ProjectOptions & Partial<Pick<ProjectDocument, 'seed'>> {
  if (!isObject(json)) throw new TypeError('expected keys with values, such as "port: 9092"')
  for (const key of ['users', 'iamUsers']) requireSecrets(key, json.get(key))
  const fields = plainValue(json) as Record<string, unknown>
  const error = validationError(PROJECT_SCHEMA, fields, '', unknownKey)
  // The path starts with a dot, because the root has no name.
  if (error !== undefined)
    throw problemError({ message: error.message.slice(1), keyPath: error.keyPath!.slice(1) })
  const [asVersion, config] = [json.get('asVersion'), json.get('config')]
  if (asVersion) fields.asVersion = writtenText(asVersion)
  if (isObject(config)) {
    fields.config = Object.fromEntries(
      [...config].map(([name, value]) => [name, settingText(name, value)]),
    )
  }
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== null))
}

/** Does not name the entry, because YAML reads `{alice:secret}` as one name without a value. */
function requireSecrets(key: string, users: Json | undefined): void {
  if (!isObject(users) || ![...users.values()].includes(null)) return
  throw errorAt(
    key,
    'an entry has no password. Put a space after the colon, and the password in quotes',
  )
}

/** Keeps the digits of a number such as `4.0`. */
const writtenText = (scalar: Json): string =>
  scalar instanceof JsonNumber ? scalar.text : String(scalar)

/** Converts a number such as `0x10` for a numeric setting. A text such as the rack `007` stays as written. */
function settingText(name: string, value: Json): string {
  const type = SETTINGS[name]?.type ?? 'STRING'
  if (type === 'BOOLEAN')
    return writtenText(value).replace(/^(true|false)$/i, (text) => text.toLowerCase())
  if (!(value instanceof YamlScalar)) return writtenText(value)
  return NUMERIC_TYPES.includes(type) ? value.text : value.written
}

const unknownKey: UnknownField = (at, name, known) => {
  const problem = (hint: string): Problem => problemAt(`${at}.${name}`, `unknown key; ${hint}`)
  if (at === '' && SEED_SECTION.test(name)) return problem(`did you mean seed.${name}?`)
  const nearest = nearestName(name.toLowerCase(), known, MAX_KEY_ERRORS)
  return problem(
    nearest === undefined ? `valid keys: ${known.join(', ')}` : `did you mean ${nearest}?`,
  )
}

/** @param key the seed's path in the document */
async function loadSeedAt(
  key: string,
  seed: Seed | string,
  directory: string,
  storage: SeedStorage,
  { warnings, ...document }: ProjectDocument,
): Promise<LoadedSeed> {
  const locate: Locate = ({ message, keyPath = '' }) =>
    document.locate(
      SEED_SECTION.test(keyPath)
        ? { message: `${key}.${message}`, keyPath: `${key}.${keyPath}` }
        : { message },
    )
  if (typeof seed === 'string') {
    const path = pathIn(directory, seed)
    if (namedPathType(path) !== undefined) return readSeed(path, storage)
    throw new TypeError(document.locate(problemAt(key, `${path}: no such file`)))
  }
  let checked: Seed
  try {
    checked = checkSeed(seed)
  } catch (error) {
    throw located(error, locate)
  }
  return withFiles({ ...checked, warnings, locate }, directory, storage)
}
