import { pathToFileURL } from 'node:url'
import { absolutePath } from '../../../../env/disk/absolute-path.ts'
import { createNamedFile } from '../../../../env/disk/host-files.ts'
import { NodeDisk } from '../../../../env/disk/node-disk.ts'
import { systemHttp } from '../../../../env/net/node-http.ts'
import { openInBrowser } from '../../../../env/process/child-processes.ts'
import { ServerSignals } from '../../../../env/process/signals.ts'
import { gunzipSync } from '../../../../env/zlib.ts'
import { playgroundFiles, playgroundServer } from '../../../console/server/playground-site.ts'
import { LIMITS } from '../../../embedded/control/control-server.ts'
import type { CommandContext, CommandOutput } from '../../context/command.ts'
import type { Flag } from '../../parsing/options.ts'

/** Serves the playground on the loopback addresses until the process is interrupted. */
export async function serveSite(
  port: number,
  { has, print }: CommandContext<{ 'no-browser': Flag }>,
): Promise<CommandOutput> {
  const files = playgroundFiles()
  const handler = playgroundServer('', () => files)
  const { address, close } = await systemHttp.listen({ port }, async () => handler, LIMITS)
  const signals = new ServerSignals()
  signals.isReady = true
  const url = `http://${address.host}:${address.port}/`
  print(
    has('json') ? JSON.stringify({ url }) : `The playground is at ${url} (press Ctrl-C to stop)`,
  )
  if (!has('no-browser') && !has('json')) await openInBrowser(url)
  await signals.stopped
  await close()
  return { json: undefined, lines: [] }
}

/** Writes the playground's files without replacing any. @returns the URL of its page */
export async function writeSite(directory: string): Promise<string> {
  const [files, disk, path] = [playgroundFiles(), new NodeDisk(), absolutePath(directory)]
  if (disk.stat(path)?.isDirectory === false)
    throw new Error(`${path} is a file: --output needs a directory`)
  const existing = [...files.keys()].find((name) => disk.stat(`${path}/${name}`) !== undefined)
  if (existing !== undefined) {
    throw new Error(`${path}/${existing} already exists: remove it, or choose another directory`)
  }
  disk.makeDirectory(path)
  for (const [name, { gzip }] of files) {
    const file = await createNamedFile(`${path}/${name}`)
    await file.write(gunzipSync(gzip).toString()).finally(file.close)
  }
  return pathToFileURL(`${path}/index.html`).href
}
