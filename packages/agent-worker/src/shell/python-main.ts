/**
 * Starts a Python program as the real interpreter does. just-bash would paste it, indented, into a
 * program of its own. Its Python has the shell's files below /host, where each open file is a copy
 * that is written back when it is closed.
 */

/** No larger file passes between the shell and its Python. */
export const PYTHON_FILE_BYTES_MAX: number = 8 * 2 ** 20;
export const TOO_LARGE_FOR_PYTHON: string =
  "this Python can't read or write a file of more than 8 MiB. Use sys.stdin and sys.stdout: python3 script.py < in > out";

/**
 * The Python source. It expects a variable `FOLDER`: the folder through which it talks to
 * python.ts.
 */
export const PYTHON_MAIN: string = `
import atexit, builtins, errno, io, json, os, pathlib, runpy, sys, types, weakref

plain_open, plain_rename, plain_realpath, plain_exit = open, os.rename, os.path.realpath, os._exit
open_files = weakref.WeakSet()


def tell_shell(name, content):
    with plain_open(f"{FOLDER}/{name}", "wb") as file:
        file.write(content)


def refuse(why):
    tell_shell("refusal", why.encode())
    raise SystemExit(1)


def find_realpath(path, **options):
    real = plain_realpath(path, **options)
    return real[len("/host"):] if isinstance(real, str) and real.startswith("/host/") else real


class SharedFile(io.FileIO):
    """A writable file whose changes other open files see."""

    is_changed = is_stale = False

    def reopen(self, meanwhile=lambda: None):
        descriptor, position = self.fileno(), self.tell()
        os.close(descriptor)
        meanwhile()
        fresh = os.open(self.path, os.O_RDWR | (os.O_APPEND if "a" in self.mode else 0))
        if fresh != descriptor:
            os.dup2(fresh, descriptor)
            # Closing the spare one writes nothing, because it has no changes.
            os.close(fresh)
        self.seek(position)
        self.is_changed = self.is_stale = False

    def write(self, data):
        write_back(self.path, self)
        if self.is_stale:
            self.reopen()
        if self.tell() + memoryview(data).nbytes > ${PYTHON_FILE_BYTES_MAX}:
            refuse(${JSON.stringify(TOO_LARGE_FOR_PYTHON)})
        for other in find_writers(self.path):
            other.is_stale = other is not self
        self.is_changed = True
        return super().write(data)

    def truncate(self, size=None):
        size = self.tell() if size is None else size
        self.reopen(lambda: os.truncate(self.path, size))
        return size


def find_writers(path):
    raws = [file for file in open_files if isinstance(file, SharedFile)]
    return [file for file in raws if not file.closed and file.path == path]


def to_host(path):
    return "/host" + os.path.abspath(os.fsdecode(path)).removeprefix("/host")


def write_back(path, but=None):
    for file in find_writers(path):
        if file.is_changed and file is not but:
            file.reopen()


def open_file(file, mode="r", buffering=-1, encoding=None, errors=None, newline=None, closefd=True, opener=None):
    if not isinstance(file, int):
        write_back(to_host(file))
    if isinstance(file, int) or opener or not set(mode) & set("wax+"):
        stream = plain_open(file, mode, buffering, encoding, errors, newline, closefd, opener)
    else:
        stream = raw = SharedFile(to_host(file), mode.replace("t", ""))
        raw.path, raw.name = to_host(file), os.fspath(file)
        open_files.add(raw)
        if buffering != 0:
            stream = io.BufferedRandom(raw) if "+" in mode else io.BufferedWriter(raw)
        if "b" not in mode:
            stream = io.TextIOWrapper(stream, encoding, errors, newline, buffering == 1)
            stream.mode = mode
    open_files.add(stream)
    return stream


def rename(source, target):
    """That of just-bash moves no folder, loses the mode, and removes a file that keeps its name."""
    source, target = to_host(source), to_host(target)
    mode = os.stat(source).st_mode
    if source == target:
        return
    if target.startswith(source + "/"):
        raise OSError(errno.EINVAL, "Invalid argument", source)
    if os.path.isdir(source):
        if os.path.exists(target):
            os.rmdir(target)
        os.mkdir(target)
        for name in os.listdir(source):
            rename(f"{source}/{name}", f"{target}/{name}")
        return os.rmdir(source)
    write_back(source)
    plain_rename(source, target)
    os.chmod(target, mode)
    for file in find_writers(source):
        file.path = target
        file.reopen()


def check_error(error):
    """Refuses the command if a real Python would not have raised this."""
    if isinstance(error, ModuleNotFoundError) and error.name in sys.stdlib_module_names:
        tell_shell("refusal", f"this Python lacks the module {error.name}".encode())
    if isinstance(error, OSError) and error.errno in (errno.EIO, errno.ENOTSUP, errno.ENOSYS):
        tell_shell("refusal", f"this Python has failed ({error})".encode())


def finish():
    # Raw files come last, after the buffers in front of them.
    for file in sorted(open_files, key=lambda file: isinstance(file, SharedFile)):
        try:
            file.flush() if file.fileno() <= 2 else file.close()
        except ValueError:
            pass  # The program has closed or detached it.
    if not getattr(sys.stdout, "closed", True):
        sys.stdout.flush()
    with io.FileIO("/stdout") as output:
        for n, piece in enumerate(iter(lambda: output.read(${PYTHON_FILE_BYTES_MAX}), b"")):
            tell_shell(f"stdout/{n:04}", piece)
    tell_shell("ended", b"")


def prepare():
    # just-bash redirects absolute paths only in some functions.
    plain_rename("/tmp", "/own-tmp")
    for folder in ("/tmp", "/workspace"):
        os.symlink("/host" + folder, folder)
    # With these links, its own versions of these methods are needless. They take too few arguments.
    for method in ("glob", "rglob"):
        setattr(pathlib.Path, method, getattr(pathlib.Path, f"_orig_{method}", getattr(pathlib.Path, method)))
    builtins.open = io.open = open_file
    os.rename = os.replace = rename
    os.path.realpath = find_realpath
    os.system = lambda command: refuse("this Python can't start other programs")
    os._exit = lambda code: (finish(), plain_exit(code))
    sys.unraisablehook = lambda event: (check_error(event.exc_value), sys.__unraisablehook__(event))
    sys.dont_write_bytecode = True
    # Its own output takes only whole lines of UTF-8.
    os.dup2(os.open("/stdout", os.O_WRONLY | os.O_CREAT), 1)
    sys.stdout = sys.__stdout__ = open_file(1, "w", encoding="utf-8", errors="surrogateescape", closefd=False)
    atexit.register(finish)


def run_program(first, *rest):
    folder = os.getcwd() if first.startswith("-") else os.path.dirname(os.path.abspath(first))
    more = [os.path.abspath(path) for path in os.environ.get("PYTHONPATH", "").split(":") if path]
    sys.path[:1] = [folder, *more]
    sys.argv = [first, *(rest[1:] if first in ("-c", "-m") else rest)]
    if first == "-m":
        return runpy.run_module(rest[0], run_name="__main__", alter_sys=True)
    main = sys.modules["__main__"] = types.ModuleType("__main__")
    if first == "-c":
        name, source = "<string>", rest[0]
    elif first == "-":
        name, source = "<stdin>", sys.stdin.buffer.read()
    else:
        name = main.__file__ = os.path.abspath(first)
        with plain_open(name, "rb") as file:
            source = file.read()
    exec(compile(source, name, "exec"), main.__dict__)


with plain_open(f"{FOLDER}/argv") as arguments:
    argv = json.load(arguments)
prepare()
try:
    run_program(*argv)
except SystemExit as end:
    if not isinstance(end.code, (int, type(None))):
        print(end.code, file=sys.stderr)
    raise
except Exception as error:
    import traceback

    traceback.print_exception(type(error), error, error.__traceback__.tb_next.tb_next)
    check_error(error)
    sys.exit(1)
`;
