import { join } from 'node:path'
import { fileChunks } from '../../../../../env/disk/host-files.ts'
import { NodeDisk } from '../../../../../env/disk/node-disk.ts'
import {
  type DecodeOptions,
  decodeBytes,
  decodeStream,
  STRUCTURES,
  type Structure,
} from '../../../../capture/decode/decode.ts'
import { fileKind } from '../../../../capture/decode/files.ts'
import { parseResponseTo } from '../../../../capture/decode/frames.ts'
import type { Section } from '../../../../capture/decode/section.ts'
import { bytesOfText } from '../../../../capture/decode/text-bytes.ts'
import { TextBytesError } from '../../../../capture/decode/text-bytes-error.ts'
import { exchangeMatcher, FilterError } from '../../../../capture/filter.ts'
import { UsageError } from '../../../parsing/usage.ts'
import {
  flushStdout,
  inputBytes,
  isStdinTerminal,
  printStderr,
} from '../../../terminal/terminal.ts'
import { exportLog } from './export-log.ts'
import { sectionLines } from './lines.ts'
import type { DecodeCall } from './options.ts'

const STANDARD_INPUT = '-'
/** Limits per batch or frame. A large batch has a million annotations. */
const LIMITS = { maxAnnotations: 2_000_000, maxOpenedBytes: 256 * 1024 * 1024 }
/** Number of lines per write. */
const LINES_PER_WRITE = 500

/** One input. Its path is undefined for stdin and for bytes on the command line. */
interface Source {
  readonly path: string | undefined
  readonly sections: AsyncIterable<Section>
}

/**
 * Decodes the arguments or stdin, printing as it reads.
 *
 * @throws UsageError if the input is not Kafka data
 */
export async function decode(call: DecodeCall): Promise<void> {
  if (call.has('export')) return exportDirectory(call)
  const apiVersion = call.value('response-to')
  const requestVersion = apiVersion === undefined ? undefined : parseResponseTo(apiVersion)
  if (apiVersion !== undefined && requestVersion === undefined) {
    throw new UsageError(
      `--response-to: expected API:VERSION such as Fetch:17, but got ${apiVersion}`,
    )
  }
  const structure = structureOf(call)
  const isJson = call.has('json')
  try {
    const isWanted = exchangeMatcher(call.value('filter') ?? '')
    const options = { ...LIMITS, isWanted, structure, ...(requestVersion && { requestVersion }) }
    for (const source of openSources(call.args, options))
      await printSource(source, isJson, call.print)
  } catch (error) {
    const isInvalidInput = error instanceof TextBytesError || error instanceof FilterError
    throw isInvalidInput ? new UsageError(error.message) : error
  }
}

/** @throws UsageError */
function structureOf(call: DecodeCall): Structure | undefined {
  const text = call.value('as')
  if (text === undefined) return undefined
  const conflict = (['filter', 'response-to'] as const).find(call.isGiven)
  if (conflict !== undefined) throw new UsageError(`--as cannot be combined with --${conflict}`)
  const structure = STRUCTURES.find((each) => each === text)
  if (structure !== undefined) return structure
  throw new UsageError(`--as ${text}: expected one of ${STRUCTURES.join(', ')}`)
}

function exportDirectory(call: DecodeCall): Promise<void> {
  const conflict = (['as', 'filter', 'response-to'] as const).find(call.isGiven)
  if (conflict !== undefined) throw new UsageError(`--export cannot be combined with --${conflict}`)
  if (call.args.length !== 1) {
    throw new UsageError(`--export: expected one directory, but got ${call.args.length}`)
  }
  return exportLog(call.args[0]!, call.print)
}

async function printSource(
  source: Source,
  isJson: boolean,
  print: (line: string) => void,
): Promise<void> {
  const { path, sections } = source
  if (path !== undefined && !isJson) {
    const description = fileKind(path)?.what
    print(`${path}${description === undefined ? '' : `: ${description}`}\n`)
  }
  for await (const section of sections) {
    if (isJson) {
      const { bytes, ...fields } = section
      print(
        JSON.stringify({
          ...(path !== undefined && { file: path }),
          length: bytes.length,
          ...fields,
        }),
      )
      await flushStdout()
      continue
    }
    let lines: string[] = []
    for (const line of sectionLines(section)) {
      lines.push(line)
      if (lines.length < LINES_PER_WRITE) continue
      print(lines.join('\n'))
      lines = []
      // Apply back-pressure from the reader.
      await flushStdout()
    }
    if (lines.length > 0) print(lines.join('\n'))
    await flushStdout()
  }
}

function* openSources(args: readonly string[], options: DecodeOptions): Generator<Source> {
  const disk = new NodeDisk()
  if (args.length === 0 || (args.length === 1 && args[0] === STANDARD_INPUT)) {
    if (isStdinTerminal()) printStderr('Paste hex, base64 or a hex dump. Press Ctrl-D to finish.')
    yield { path: undefined, sections: decodeStream(inputBytes(), undefined, options) }
    return
  }
  if (args.every((arg) => statOf(disk, arg) === undefined)) {
    yield { path: undefined, sections: decodeBytes(argumentBytes(args), options) }
    return
  }
  for (const arg of args) {
    const stat = statOf(disk, arg)
    if (stat === undefined) throw new UsageError(`${arg}: no such file`)
    const paths = stat.isDirectory ? listFiles(disk, arg) : [arg]
    if (paths.length === 0) throw new UsageError(`${arg} contains no broker files`)
    for (const path of paths)
      yield { path, sections: decodeStream(fileChunks(path), path, options) }
  }
}

/** Returns undefined also for an argument that is too long to be a path. */
function statOf(disk: NodeDisk, arg: string): ReturnType<NodeDisk['stat']> {
  try {
    return disk.stat(arg)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENAMETOOLONG') return undefined
    throw error
  }
}

/** Parses bytes from the command line, and rejects text that looks like a missing file. */
function argumentBytes(args: readonly string[]): Buffer {
  const text = args.join(' ')
  if (/^[\w+/=-]*[./\\][\w./\\-]*$/.test(text) && !/^[\w+/]+={0,2}$/.test(text)) {
    throw new UsageError(`${text}: no such file`)
  }
  return bytesOfText(text)
}

/** Lists the recognized files under a directory, with subdirectories last. */
function listFiles(disk: NodeDisk, directory: string): readonly string[] {
  const entries = [...(disk.list(directory) ?? [])].sort((a, b) => (a.name < b.name ? -1 : 1))
  const files = entries
    .filter(({ isDirectory }) => !isDirectory)
    .map(({ name }) => join(directory, name))
  const directories = entries.filter(({ isDirectory }) => isDirectory)
  return [
    ...files.filter((path) => fileKind(path) !== undefined),
    ...directories.flatMap(({ name }) => listFiles(disk, join(directory, name))),
  ]
}
