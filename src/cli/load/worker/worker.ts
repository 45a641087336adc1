/** Entry point of a load generator thread: a Piscina task that resolves when its run ends. */
import { Generator } from './generator.js';
import type { WorkerCommand, WorkerTask } from './messages.js';

export default function runWorker(task: WorkerTask): Promise<void> {
  const { port } = task;
  return new Promise((resolve, reject) => {
    const generator = new Generator(task, (report) => {
      port.postMessage(report);
      if (report.type !== 'ended') return;
      port.close();
      resolve();
    });
    port.on('message', (command: WorkerCommand) => {
      try {
        if (command.type === 'preload') generator.preload();
        else if (command.type === 'run') generator.run(command.at);
        else if (command.type === 'stop') generator.stop();
        else if (command.type === 'part') generator.receive(command.part);
        else generator.setTopology(command.topology);
      } catch (error) {
        reject(error);
      }
    });
    generator.connect();
  });
}
