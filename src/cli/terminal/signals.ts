export { onStopSignal } from '../../env/process/signals.js'
