import { Readable } from 'node:stream'
import { runTool } from '../../src/tools/cli/kafka-tools/run.ts'
import type { ToolProcess } from '../../src/tools/cli/kafka-tools/tool.ts'

export interface ToolRun {
  readonly code: number
  /** The bytes of stdout, as Latin-1. */
  readonly stdout: string
  readonly stderr: string
}

/** Runs one of samsa's `kafka-*` tools in this process. @param stdin bytes, as Latin-1 */
export async function runOwnTool(
  tool: string,
  args: readonly string[],
  { stdin = '', ...overrides }: Partial<ToolProcess> & { readonly stdin?: string } = {},
): Promise<ToolRun> {
  const output: Buffer[] = []
  let stderr = ''
  const code = await runTool(`kafka-${tool}`, args, {
    print: (line) => void output.push(Buffer.from(`${line}\n`)),
    printStderr: (line) => {
      stderr += `${line}\n`
    },
    write: async (bytes) => output.push(bytes) > 0,
    input: () => Readable.from([Buffer.from(stdin, 'latin1')]),
    isInteractive: () => false,
    onStopSignal: () => {},
    ...overrides,
  })
  return { code, stdout: Buffer.concat(output).toString('latin1'), stderr }
}
