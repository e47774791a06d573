import { serveJobs } from '../../../env/threads/executor-thread.ts'
import { yamlJob } from './yaml-job.ts'

// The entry point of the worker for large YAML seeds. The build embeds it in the package as a string.
serveJobs([yamlJob])
