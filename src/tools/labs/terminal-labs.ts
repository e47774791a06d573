import type { TerminalLab } from './lab.ts'

export const THROUGHPUT: TerminalLab = {
  name: 'throughput',
  title: 'Latency against throughput',
  summary:
    'Larger batches usually raise throughput, but each request takes longer. Waiting for replicas adds latency, and compression trades CPU time for bytes.',
  terminalOnly: 'It measures real CPU time, and the page runs on a simulated clock.',
}

export const PAGE_CACHE: TerminalLab = {
  name: 'page-cache',
  title: 'Sequential writes and the page cache',
  summary:
    'A broker appends to the end of a file, and by default acknowledges records without forcing them to disk. Kafka relies on replicas on other machines to survive a power failure.',
  terminalOnly: "It needs real files and the operating system's page cache.",
}
