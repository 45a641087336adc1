/** Another process is using a directory. The one-line message names the directory and the process. */
export class DirectoryInUse extends Error {
  override readonly name = 'DirectoryInUse';
}
