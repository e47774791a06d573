import { createNamedFile } from '../../../env/disk/host-files.ts'
import type { NeededAcls } from '../../embedded/options/needed-acls.ts'
import { neededAclLines } from '../terminal/needed-acls.ts'
import { escapeJson, writeStdout } from '../terminal/terminal.ts'
import type { ExecArguments } from './exec-arguments.ts'

const FAILED =
  'The command failed or was interrupted, so the list can lack the ACLs of its later steps.'

/** @throws Error with a user-facing message if the file cannot be written, or the list is incomplete */
export async function writeNeededAcls(
  { file, format }: NonNullable<ExecArguments['neededAcls']>,
  found: NeededAcls,
  hasSucceeded: boolean,
): Promise<void> {
  const needed = hasSucceeded ? found : { ...found, notes: [...found.notes, FAILED] }
  const lines =
    format === 'json' ? [escapeJson(JSON.stringify(needed))] : neededAclLines(needed, format)
  const text = `${lines.join('\n')}\n`
  if (file === '-') await writeStdout(text)
  else await writeFile(file, text)
  if (!needed.isComplete)
    throw new Error('the list of ACLs is incomplete: see the note at its start')
}

async function writeFile(file: string, text: string): Promise<void> {
  try {
    const writer = await createNamedFile(file)
    await writer.write(Buffer.from(text)).finally(() => writer.close())
  } catch (cause) {
    throw new Error(`cannot write the ACLs to ${file}: ${(cause as Error).message}`, { cause })
  }
}
