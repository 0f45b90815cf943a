"""Finds the submissions in a platform's download and reads their files.

find_submissions     locates submissions and identifies their students
items                lists a download's files and folders, zipped or not
downloads            groups the files of a platform's download into submissions
name_patterns        parses the names of those files
single_submission    distinguishes one student's submission from a download
repositories         finds the author and the commit of a git repository
read_submission      reads one submission, or explains why it is refused
submission_contents  searches a submission's files first and then its archives
folder_reader        reads files from a folder
class_zip            reads files from a platform's zip file
archives             opens or rejects an archive
unpack_main          the program that unpacks an archive inside the sandbox
select_files         decides which files belong to the lab
answers_file         selects the written answers and their attachments
puzzle_answers       selects the answers to the lab's puzzles
file_names           recognizes renamed copies of the lab's files
split_files          handles source files that were split into several
misnamed_helpers     finds helper files that must be renamed to be linked
source_text          decodes and compares C source text
earlier_files        decides which of a student's files from earlier labs are used
"""
