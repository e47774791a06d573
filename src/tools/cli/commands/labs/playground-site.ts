import { pathToFileURL } from 'node:url'
import { absolutePath } from '../../../../env/disk/absolute-path.js'
import { createNamedFile } from '../../../../env/disk/host-files.js'
import { NodeDisk } from '../../../../env/disk/node-disk.js'
import { systemHttp } from '../../../../env/net/node-http.js'
import { openInBrowser } from '../../../../env/process/child-processes.js'
import { ServerSignals } from '../../../../env/process/signals.js'
import { gunzipSync } from '../../../../env/zlib.js'
import { playgroundFiles, playgroundServer } from '../../../console/server/playground-site.js'
import { LIMITS } from '../../../embedded/control/control-server.js'
import type { CommandContext, CommandOutput } from '../../context/command.js'
import type { Flag } from '../../parsing/options.js'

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
